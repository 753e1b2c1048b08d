package io.mycelium.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.Registration;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The serial console of the machines on this node. It uses only their folders, so it also serves
 * the guests of an older slot. What is typed never reaches the event log.
 */
final class ConsoleRoutes {
  private static final String PATH = "/machines/{name}/console";
  private static final int MAX_OUTPUT_BYTES = 64 << 10;
  private static final int MAX_INPUT_BYTES = 4096;
  private static final Duration INPUT_LIMIT = Duration.ofSeconds(10);

  private final Facilities facilities;

  private interface Action {
    Map<String, Object> on(Path folder, HttpRoutes.Request request) throws IOException;
  }

  private ConsoleRoutes(Facilities facilities) {
    this.facilities = facilities;
  }

  /** A console may show secrets, so reading it needs the role operator too. */
  static void register(Facilities facilities) {
    ConsoleRoutes routes = new ConsoleRoutes(facilities);
    HttpRoutes http = facilities.context().http();
    var _ =
        http.serve(
            "GET", PATH, HttpRoutes.Role.OPERATOR, it -> routes.answer(it, ConsoleRoutes::read));
    var _ =
        http.serve("POST", PATH, HttpRoutes.Role.OPERATOR, it -> routes.answer(it, routes::type));
  }

  private void answer(HttpRoutes.Exchange exchange, Action action) throws IOException {
    String name = exchange.pathValues().getOrDefault("name", "");
    String id =
        facilities
            .store()
            .cached(name)
            .filter(it -> it.owner().node().equals(facilities.context().node()))
            .map(it -> it.owner().id())
            .orElse("");
    int status = 200;
    Map<String, Object> body;
    try {
      if (id.isEmpty() || !facilities.folders().hasProcess(id)) {
        status = 404;
        body =
            error(
                "not-found",
                "machine %s does not run in QEMU on this node; under KubeVirt, use 'virtctl console'"
                    .formatted(name));
      } else {
        body = action.on(facilities.folders().of(id), exchange.request());
      }
    } catch (MachineException e) {
      status = 400;
      body = error("invalid", MachineException.textOf(e));
    }
    exchange.respond(status, Map.of("Content-Type", "application/json")).write(Json.bytes(body));
  }

  private static Map<String, Object> error(String code, String message) {
    return Map.of("error", Map.of("code", code, "message", message));
  }

  /** The output after a cursor; without one the latest, and for another guest's from the start. */
  private static Map<String, Object> read(Path folder, HttpRoutes.Request request)
      throws IOException {
    String prefix = folder.getFileName() + "-";
    String after = String.join("", request.query().getOrDefault("after", List.of()));
    try (FileChannel log = FileChannel.open(folder.resolve(MachineFolders.CONSOLE_LOG))) {
      long from =
          after.matches(prefix + "\\d{1,15}")
              ? Long.parseLong(after.substring(prefix.length()))
              : 0;
      if (after.isEmpty()) {
        from = Math.max(0, log.size() - MAX_OUTPUT_BYTES);
      } else if (from > log.size()) {
        from = 0;
      }
      byte[] bytes = Channels.newInputStream(log.position(from)).readNBytes(MAX_OUTPUT_BYTES);
      return Map.of("text", new String(bytes, UTF_8), "next", prefix + (from + bytes.length));
    }
  }

  private Map<String, Object> type(Path folder, HttpRoutes.Request request) throws IOException {
    byte[] input = request.body().readNBytes(MAX_INPUT_BYTES + 1);
    if (input.length > MAX_INPUT_BYTES) {
      throw new MachineException(
          "the input exceeds %d bytes; send it in parts".formatted(MAX_INPUT_BYTES));
    }
    try (SocketChannel console =
            SocketChannel.open(UnixDomainSocketAddress.of(folder.resolve(MachineFolders.CONSOLE)));
        Registration _ = facilities.context().timers().after(INPUT_LIMIT, () -> close(console))) {
      Channels.newOutputStream(console).write(input);
      // QEMU closes its end when the guest has read everything.
      console.shutdownOutput();
      Channels.newInputStream(console).transferTo(OutputStream.nullOutputStream());
      return Map.of("bytes", input.length);
    } catch (ClosedChannelException e) {
      throw new MachineException(
          "the guest did not read its console within %d s; is it paused?"
              .formatted(INPUT_LIMIT.toSeconds()));
    }
  }

  private static void close(SocketChannel console) {
    try {
      console.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
