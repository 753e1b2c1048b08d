package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class AlertSenderTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  private static final Map<String, String> FIRING = Map.of("threads", "threads is 9, above 1");

  private final AlertSender sender =
      new AlertSender(AlertFormat.WEBHOOK, Map.of("node", "a"), Duration.ofSeconds(15));
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @Test
  void change_isSentUntilItIsAccepted_andThenOnlyRepeatedRarely() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.ofPlatform().daemon().start(() -> answer(server, List.of(503, 200, 200, 200)));
      String url = "http://ada:token@127.0.0.1:%s/token".formatted(server.getLocalPort());

      assertThatThrownBy(() -> sender.update(FIRING, url, NOW))
          .hasMessage("127.0.0.1 answered with status 503");
      sender.update(FIRING, url, NOW.plusSeconds(15));
      sender.update(FIRING, url, NOW.plusSeconds(30));
      assertThat(requests).hasSize(2);
      sender.update(FIRING, url, NOW.plus(Duration.ofHours(5)));
      sender.update(Map.of(), url, NOW.plus(Duration.ofHours(6)));
      sender.update(Map.of(), url, NOW.plus(Duration.ofHours(12)));
    }

    assertThat(requests)
        .hasSize(4)
        .allMatch(text -> text.contains("\"startsAt\":\"" + NOW))
        .allMatch(text -> text.contains("Authorization: Basic YWRhOnRva2Vu"));
    assertThat(requests.getLast())
        .contains("\"endsAt\":\"2026-01-02T09:04:05Z\"")
        .doesNotContain("firing");
  }

  @Test
  void url_thatIsMalformed_isNotShown() {
    assertThatThrownBy(() -> sender.update(FIRING, "ht tp://token", NOW))
        .hasMessage("the secret 'webhook-url' is no http or https URL: set it again")
        .hasNoCause();
  }

  private void answer(ServerSocket server, List<Integer> statuses) {
    for (int status : statuses) {
      try (Socket socket = server.accept()) {
        StringBuilder request = new StringBuilder();
        while (!request.toString().endsWith("}]}")) {
          request.append((char) new DataInputStream(socket.getInputStream()).readByte());
        }
        requests.add(request.toString());
        String response = "HTTP/1.1 %s X\r\nContent-Length: 0\r\n\r\n".formatted(status);
        socket.getOutputStream().write(response.getBytes(UTF_8));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
