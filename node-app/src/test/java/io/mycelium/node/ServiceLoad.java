package io.mycelium.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.Socket;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Asks a service through the members in turn, and repeats a failed request on the next. */
final class ServiceLoad implements AutoCloseable {
  /** The Perl script of the replicas. */
  static final String PROGRAM =
      """
      use IO::Socket::INET;
      $SIG{PIPE} = 'IGNORE';
      my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$ENV{PORT}", Listen => 16) or die $!;
      while (my $client = $server->accept) {
        while (<$client>) { last if /^\\r?$/ }
        print $client "HTTP/1.0 200 OK\\r\\nContent-Length: 6\\r\\n\\r\\nserved";
      }
      """;

  private static final int PAUSE_MS = 200;
  private static final int ANSWER_MS = 20_000;

  private final List<String> addresses;
  private final int port;
  private final List<Instant> unanswered = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  ServiceLoad(List<String> addresses, int port) {
    this.addresses = new ArrayList<>(addresses);
    this.port = port;
    var _ = timer.scheduleWithFixedDelay(this::request, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
  }

  private void request() {
    Collections.rotate(addresses, 1);
    if (addresses.stream().noneMatch(this::answers)) {
      unanswered.add(InstantSource.system().instant());
    }
  }

  /** Whether the member with this address passes one request on. */
  boolean answers(String address) {
    try (Socket socket = new Socket(address, port)) {
      socket.setSoTimeout(ANSWER_MS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII).endsWith("served");
    } catch (IOException _) {
      return false;
    }
  }

  /** The times at which a request failed on every member. */
  List<Instant> unanswered() {
    return List.copyOf(unanswered);
  }

  @Override
  public void close() {
    timer.close();
  }
}
