package io.mycelium.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class QmpClientTest implements QmpClient.Listener {
  private final List<String> events = new CopyOnWriteArrayList<>();

  @Override
  public void event(String name, Map<?, ?> data) {
    events.add(name + data);
  }

  /** A client whose server answers each command with the next of these texts. */
  private QmpClient answering(Duration limit, String... answers) throws IOException {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      QmpClient client =
          new QmpClient(
              SocketChannel.open(listener.getLocalAddress()), limit, IllegalStateException::new);
      SocketChannel server = listener.accept();
      Thread.ofVirtual().start(() -> client.read(this));
      Thread.ofVirtual().start(() -> serve(server, answers));
      return client;
    }
  }

  private static void serve(SocketChannel server, String... answers) {
    try (server;
        var commands = new BufferedReader(Channels.newReader(server, UTF_8))) {
      for (int next = 0; commands.readLine() != null && next < answers.length; next++) {
        Channels.newOutputStream(server).write(answers[next].getBytes(UTF_8));
      }
    } catch (IOException e) {
      // The client has closed the connection.
    }
  }

  @Test
  void execute_withEventsAndAnError_goesOnUntilTheServerEnds() throws Exception {
    QmpClient client =
        answering(
            Duration.ofMinutes(1),
            "{\"QMP\": {}}\r\n{\"error\": {\"desc\": \"not now\"}, \"id\": 1}\r\n",
            "{\"event\": \"STOP\", \"data\": {\"a\": 1}}\r\n{\"return\": \"done\", \"id\": 2}\r\n");

    assertThatThrownBy(() -> client.execute("cont")).hasMessage("QEMU refused 'cont': not now");
    assertThat(client.execute("stop")).isEqualTo("done");
    assertThat(events).containsExactly("STOP{a=1}");
    assertThatThrownBy(() -> client.execute("cont")).hasMessage(QmpClient.ENDED);
  }

  static Stream<String> garbage() {
    return Stream.of(
        "Segmentation fault\n",
        "[1]\n",
        "{}\n",
        "{\"id\": 1}\n",
        "{\"return\": {}, \"id\": 7}\n",
        "x".repeat(QmpClient.MAX_LINE_BYTES + 1));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("garbage")
  void execute_answeredWithGarbage_failsAndClosesTheClient(String answer) throws IOException {
    QmpClient client = answering(Duration.ofMinutes(1), answer);

    assertThatThrownBy(() -> client.execute("stop")).hasMessageContaining("other than QMP");
    assertThat(client.whyClosed()).isPresent();
  }

  @Test
  void execute_withoutAnAnswer_givesUp() throws IOException {
    QmpClient client = answering(Duration.ofMillis(20), "");

    assertThatThrownBy(() -> client.execute("stop")).hasMessageContaining("did not answer 'stop'");
  }
}
