package io.mycelium.node.address;

import static io.mycelium.node.FuzzInput.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * A target for a fuzzer: the bytes at a service's port, in the notation of {@link
 * HttpExchangesTest}. Nothing is thrown, and where the bytes are cut makes no difference.
 */
public final class HttpFuzz {
  private static final String GET = ">GET / HTTP/1.1~Host: a~~";
  private static final String OK = "<HTTP/1.1 200 OK~Content-Length: 2~~hi";

  static {
    // Jetty asserts that the status of a malformed message is an error, but passes that of the
    // response, such as 200. Nodes run without assertions, and the fuzzer turns them on.
    ClassLoader.getSystemClassLoader()
        .setClassAssertionStatus("org.eclipse.jetty.http.HttpException", false);
  }

  private HttpFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    String script = new String(input, ISO_8859_1);
    HttpExchanges http = new HttpExchanges();
    List<Boolean> states = play(http, script, Integer.MAX_VALUE);
    for (int size : new int[] {1, 2 + input.length % 13}) {
      check(play(new HttpExchanges(), script, size).equals(states), "cuts change nothing");
    }
    if (http.isBetweenRequests()) {
      check(
          play(http, GET + "|" + OK, 5).equals(List.of(false, true)),
          "a request can begin between requests");
      sendAsBody(http, input);
    }
  }

  private static void sendAsBody(HttpExchanges http, byte[] body) {
    var _ = play(http, GET + "|<HTTP/1.1 200 OK~Content-Length: %d~~".formatted(body.length), 5);
    for (byte each : body) {
      check(!http.isBetweenRequests(), "no content ends a body early");
      http.fromReplica(new byte[] {each});
    }
    check(http.isBetweenRequests(), "a body ends with its last byte");
  }

  /** The state after each turn. */
  private static List<Boolean> play(HttpExchanges http, String script, int size) {
    List<Boolean> states = new ArrayList<>();
    for (String turn : script.split("\\|", -1)) {
      byte[] bytes = turn.replace("~", "\r\n").getBytes(ISO_8859_1);
      Consumer<byte[]> side = turn.startsWith(">") ? http::fromClient : http::fromReplica;
      for (int at = 1; at < bytes.length; ) {
        int length = Math.min(size, bytes.length - at);
        side.accept(Arrays.copyOfRange(bytes, at, at + length));
        at += length;
      }
      states.add(http.isBetweenRequests());
    }
    return states;
  }
}
