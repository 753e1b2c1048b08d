package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Sees from outside of a fleet which attempts really run, and decides how long they take. */
final class AttemptServer implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
  private final List<Start> starts = new CopyOnWriteArrayList<>();
  private final CountDownLatch hurry = new CountDownLatch(1);
  private volatile String stopping = "";

  /** An attempt, with the node whose attempts could be repeated when it began. */
  private record Start(String task, int attempt, String node, String stopping) {}

  AttemptServer() throws IOException {
    Thread.startVirtualThread(this::accept);
  }

  /** A Perl script that reports, waits the seconds of its input, and prints task and attempt. */
  String program() {
    return """
    use IO::Socket::INET;
    my $test = IO::Socket::INET->new('127.0.0.1:%d') or die $!;
    print $test "@ENV{qw(MYCELIUM_TASK MYCELIUM_ATTEMPT MYCELIUM_NODE MYCELIUM_INPUT_LINE)}\\n";
    print scalar <$test>;
    """
        .formatted(server.getLocalPort());
  }

  /** From now on, only the attempts of the node with this id may be repeated. */
  void expectStopOf(String node) {
    stopping = node;
  }

  /** Lets no attempt wait any more. */
  void hurry() {
    hurry.countDown();
  }

  /** The last attempt of each task. Fails if one ran twice, or was repeated without a stop. */
  Map<String, Integer> lastAttempts() {
    Map<String, Start> last = new TreeMap<>();
    for (Start start : starts.stream().sorted(Comparator.comparingInt(Start::attempt)).toList()) {
      Start earlier = last.put(start.task(), start);
      if (earlier != null) {
        assertThat(start.attempt())
            .as("%s after %s", start, earlier)
            .isGreaterThan(earlier.attempt());
        assertThat(earlier.node()).as("%s after %s", start, earlier).isEqualTo(start.stopping());
      }
    }
    Map<String, Integer> attempts = new TreeMap<>();
    last.forEach((task, start) -> attempts.put(task, start.attempt()));
    return attempts;
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        Thread.startVirtualThread(() -> serve(socket));
      }
    } catch (IOException _) {
      // The server is closed.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      String line =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
      if (line != null) {
        String[] words = line.split(" ", -1);
        starts.add(new Start(words[0], Integer.parseInt(words[1]), words[2], stopping));
        var _ = hurry.await(Long.parseLong(words[3]), TimeUnit.SECONDS);
        socket.getOutputStream().write((words[0] + " " + words[1]).getBytes(UTF_8));
      }
    } catch (IOException | InterruptedException _) {
      // The attempt was stopped.
    }
  }

  @Override
  public void close() throws IOException {
    hurry();
    server.close();
  }
}
