package io.mycelium.security.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mycelium.api.Audit;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FormatTest {

  private static final String NODE = "a".repeat(64);

  private static Audit.Entry entry(String type, byte[] event) {
    Instant time = Instant.parse("2030-01-02T03:04:05.678901234Z");
    return new Audit.Entry(7, new ComponentId("acme"), new NodeId(NODE), 1, time, type, 1, event);
  }

  @Test
  void line_anyEvent_isOneLineWithinTheLimitsOfSyslog() {
    assertThat(Format.SYSLOG.line(entry("login.refused", "a\n<13>1 b".getBytes(UTF_8))))
        .startsWith("<108>1 2030-01-02T03:04:05.678Z " + NODE + " acme - login.refused - {")
        .endsWith("\"event\":\"a\\n<13>1 b\"}");
    assertThat(Format.SYSLOG.line(entry("t".repeat(64), "{\n\"a\": 1}".getBytes(UTF_8))))
        .startsWith("<109>1 ")
        .contains(" - " + "t".repeat(32) + " - ", "\"event\":{\"a\":1}");
    assertThat(Format.JSON.line(entry("t", new byte[] {-1})))
        .endsWith("\"event-base64\":\"/w==\"}");
  }

  @Test
  void destination_fileAndUdp_getOneLineOrDatagramForEachRecord(@TempDir Path data)
      throws IOException {
    Destination file = Destination.parse("file:records", data.resolve("audit"));
    file.send(List.of("a", "b"), Format.JSON);
    file.send(List.of("c"), Format.JSON);
    assertThat(Files.readString(data.resolve("audit/records"))).isEqualTo("a\nb\nc\n");

    try (DatagramSocket receiver = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"))) {
      receiver.setSoTimeout(30_000);
      Destination.parse("UDP://127.0.0.1:" + receiver.getLocalPort(), data)
          .send(List.of("one", "two"), Format.SYSLOG);
      DatagramPacket packet = new DatagramPacket(new byte[16], 16);
      receiver.receive(packet);
      assertThat(new String(packet.getData(), 0, packet.getLength(), UTF_8)).isEqualTo("one");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"file:../x", "file:/x", "file:..", "tcp://localhost", "udp://localhost:70000"})
  void destination_outsideTheFolderOrWithoutPort_isRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Destination.parse(text, Path.of("audit")))
        .withMessageContaining("is not tcp://HOST:PORT");
  }
}
