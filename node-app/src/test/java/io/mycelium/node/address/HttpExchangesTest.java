package io.mycelium.node.address;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpExchangesTest {
  private static final String GET = ">GET / HTTP/1.1~Host: a~~|";
  private static final String OK = "<HTTP/1.1 200 OK~Content-Length: 2~~hi|";

  @ParameterizedTest
  @ValueSource(
      strings = {
        GET + OK,
        ">GET /a HTTP/1.1~Host: a~~GET /b HTTP/1.1~Host: a~~|" + OK + OK,
        GET + "<HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2~hi~0~~",
        GET + "<HTTP/1.1 200 OK~Transfer-Encoding: chunked~~2;x=y~hi~0~Sum: 1~~",
        GET + "<HTTP/1.1 200 OK~Content-Length: 0~~",
        GET + "<HTTP/1.1 204 No Content~~",
        GET + "<HTTP/1.1 304 Not Modified~Content-Length: 9~~",
        GET + "<HTTP/1.1 103 Early Hints~~|" + OK,
        ">HEAD / HTTP/1.1~Host: a~~|<HTTP/1.1 200 OK~Content-Length: 9~~",
        ">HEAD / HTTP/1.1~Host: a~~|" + GET + "<HTTP/1.1 200 OK~Transfer-Encoding: chunked~~|" + OK,
        ">PUT / HTTP/1.1~Host: a~Expect: 100-continue~Content-Length: 1~~|<HTTP/1.1 100 Continue~~|>x|"
            + OK,
        ">PUT / HTTP/1.1~Host: a~Transfer-Encoding: chunked~~1~x~|" + OK + ">0~~"
      })
  void exchange_cutAnywhere_endsWithItsLastByte(String script) {
    for (int size = 1; size < 80; size++) {
      HttpExchanges http = new HttpExchanges();
      for (int repeat = 0; repeat < 2; repeat++) {
        assertThat(play(http, script, size))
            .as("chunks of %d", size)
            .endsWith(true)
            .containsOnlyOnce(true);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ">GET / HTTP/1.0~~|" + OK,
        ">GET key~|<$2~hi~|",
        ">\026\003\001|",
        "<220 mail~|",
        ">PRI * HTTP/2.0~~SM~~|",
        ">CONNECT a:1 HTTP/1.1~Host: a:1~~|" + OK,
        ">GET / HTTP/1.1~Host: a~Authorization: NTLM abc~~|" + OK,
        GET + "<HTTP/1.1 101 Switching Protocols~~|" + OK,
        GET + "<HTTP/1.1 200 OK~~until the end|",
        GET + "<HTTP/1.1 200 OK~Connection: Close~Content-Length: 0~~|"
      })
  void otherTraffic_isNeverBetweenRequests(String script) {
    for (int size : List.of(1, 1_000)) {
      assertThat(play(new HttpExchanges(), script + GET + OK, size)).containsOnly(false);
    }
  }

  /** The state after each chunk. A turn of the client begins with '>', and '~' ends a line. */
  private static List<Boolean> play(HttpExchanges http, String script, int size) {
    List<Boolean> states = new ArrayList<>();
    for (String turn : script.split("\\|", -1)) {
      byte[] bytes = turn.replace("~", "\r\n").getBytes(UTF_8);
      Consumer<byte[]> side = turn.startsWith(">") ? http::fromClient : http::fromReplica;
      for (int at = 1; at < bytes.length; at += size) {
        side.accept(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + size)));
        states.add(http.isBetweenRequests());
      }
    }
    return states;
  }

  @Test
  void request_withDeleteInItsTarget_endsTheFollowingAlsoIfItIsNotCut() {
    HttpExchanges whole = new HttpExchanges();
    whole.fromClient("GET /\177 HTTP/1.1\r\nHost: example\r\n\r\n".getBytes(ISO_8859_1));
    whole.fromReplica("HTTP/1.1 204 No Content\r\n\r\n".getBytes(ISO_8859_1));

    assertThat(whole.isBetweenRequests()).isFalse();
  }
}
