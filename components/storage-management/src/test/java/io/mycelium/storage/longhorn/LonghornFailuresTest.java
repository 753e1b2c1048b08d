package io.mycelium.storage.longhorn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessTask;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad input, and a server that gives every request the same answer. */
@Tag("csi")
final class LonghornFailuresTest {
  @RegisterExtension
  final ComponentHarness node = ComponentHarness.of("io.mycelium.storage.StorageManagement");

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<String> requests = new CopyOnWriteArrayList<>();

  LonghornFailuresTest() throws IOException {}

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  private void answer(int status, String body) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(
                exchange.getRequestURI() + " " + exchange.getRequestHeaders().get("Authorization"));
            exchange.getResponseHeaders().add("Location", url() + "/moved");
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
          }
        });
    server.start();
    node.settings().set("longhorn-url", url() + "/v1/");
  }

  private String failure(String operation, String input) {
    return node.submit(operation, input.replace('\'', '"')).failure();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          404 | <html>not found</html>                  | is not from Longhorn's API
          302 | ""                                      | is not from Longhorn's API
          200 | {'hello':1}                             | is not from Longhorn's API
          403 | ""                                      | mycelium secret set
          500 | {'type':'error','message':'disk full'}  | status 500: disk full
          """)
  void delete_onABadAnswer_failsAfterOneRequest(int status, String body, String message) {
    answer(status, body);
    node.secrets().set("longhorn-authorization", "\uFEFFBearer abc\r\n".getBytes(UTF_8));

    assertThat(failure("delete", "{'name':'data'}")).contains(message).doesNotContain("Bearer abc");
    assertThat(requests).containsExactly("/v1/volumes/data [Bearer abc]");
  }

  @Test
  void badInput_isRefusedBeforeAnyRequest() {
    answer(200, "");

    assertThat(failure("create", "{'name':'x','size':'2MiB'}")).contains("2 to 40 characters");
    assertThat(failure("create", "{'name':'xy','size':'3MiB'}")).contains("multiple of 2 MiB");
    assertThat(failure("delete", "{'name':'../settings'}")).contains("must be 1 to 63");
    node.settings().set("longhorn-url", url().replace("//", "//me:hidden@"));
    assertThat(failure("list", "{}")).contains("without a login").doesNotContain("hidden");
    assertThat(requests).isEmpty();
  }

  @Test
  void volumeThatStaysUnfinished_endsTheWait_withProgress() {
    answer(
        200,
        "{'name':'data','size':'2097152','numberOfReplicas':1,'state':'detached','notReadyMessage':'no disk'}");
    node.settings().set("longhorn-wait", "1s");

    HarnessTask task = node.submit("create", "{\"name\":\"data\",\"size\":\"2MiB\"}");

    assertThat(task.failure()).contains("is not done after 1 s", "no disk");
    assertThat(task.progress().getFirst().message())
        .isEqualTo("waiting for Longhorn to create data");
  }
}
