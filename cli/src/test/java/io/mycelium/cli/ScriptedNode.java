package io.mycelium.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.machine.identity.FleetDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs commands against a server on loopback whose answers a test gives. */
final class ScriptedNode implements AutoCloseable {
  private final HttpServer server;
  private final Path data;

  /** The exit code of a command, and all that it has printed. */
  record Ran(int code, String said) {}

  /**
   * The script gets the path, and the body of a task or the query for statements; it answers with
   * JSON, bytes or a status.
   */
  ScriptedNode(Path data, BiFunction<String, JsonNode, Object> script) throws IOException {
    this.data = data;
    var _ = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> answer(exchange, script));
    // A client probes a slow node, which the script must not see.
    server.createContext("/health/live", exchange -> answer(exchange, (_, _) -> Map.of()));
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  private static void answer(HttpExchange exchange, BiFunction<String, JsonNode, Object> script)
      throws IOException {
    String path = exchange.getRequestURI().getPath();
    byte[] body = exchange.getRequestBody().readAllBytes();
    Object answer =
        script.apply(
            path,
            path.equals("/v1/statements")
                ? new TextNode(exchange.getRequestURI().getQuery())
                : Json.MAPPER.readTree(path.equals("/v1/tasks") ? body : new byte[0]));
    int status = answer instanceof Integer given ? given : 200;
    String code =
        Stream.of(ApiError.NOT_FOUND, ApiError.FORBIDDEN)
            .filter(known -> known.status() == status)
            .map(ApiError::code)
            .findFirst()
            .orElse("scripted");
    Object error = Map.of("error", Map.of("code", code, "message", "status " + status));
    byte[] bytes =
        answer instanceof byte[] raw
            ? raw
            : Json.write(status == 200 ? answer : error).getBytes(UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  static Map<String, Object> resource(String name, Map<String, ?> facts) {
    return Map.of("name", name, "facts", facts);
  }

  static Map<String, Object> items(Object... resources) {
    return Map.of("items", List.of(resources));
  }

  FleetClient client() {
    return FleetClient.of(
        List.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort())), "token", "");
  }

  /** The options that name this node. */
  String options() {
    return "--data %s --url http://127.0.0.1:%d".formatted(data, server.getAddress().getPort());
  }

  Ran run(String command) {
    StringWriter said = new StringWriter();
    return run(command, new PrintWriter(said, true), said);
  }

  /** The same with a standard output of its own. */
  Ran run(String command, PrintWriter out, StringWriter said) {
    String[] words = (command + " " + options()).split(" ", -1);
    CommandLine line = RootCommand.commandLineFor(new PrivateKeys(_ -> null, _ -> null), words);
    line.setOut(out);
    line.setErr(new PrintWriter(said, true));
    int code = line.execute(words);
    return new Ran(code, said.toString());
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
