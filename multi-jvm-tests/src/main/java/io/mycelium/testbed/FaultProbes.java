package io.mycelium.testbed;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;

/** Observes from outside whether a fault has its effect. */
final class FaultProbes {
  private static final int CONNECT_MS = 500;
  private static final int SLOW_CONNECT_MS = 10_000;
  private static final int SILENCE_MS = 1_000;
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(5);

  /** The request {@code OPTIONS} of Cassandra's protocol, at which PostgreSQL disconnects. */
  private static final String OPTIONS = "040000000500000000";

  private FaultProbes() {}

  static boolean isSlow(Host from, Host to, Duration delay) {
    long begun = System.nanoTime();
    return connects(from, to, HostNode.API_PORT, SLOW_CONNECT_MS)
        && System.nanoTime() - begun >= delay.toNanos();
  }

  static boolean connects(Host from, Host to, int port) {
    return connects(from, to, port, CONNECT_MS);
  }

  private static boolean connects(Host from, Host to, int port, int limitMs) {
    try (Socket socket = from.socket()) {
      socket.connect(new InetSocketAddress(to.address(), port), limitMs);
      return true;
    } catch (IOException dropped) {
      return false;
    }
  }

  /** Whether a store's port takes a connection from its own host, and then does not answer. */
  static boolean isSilent(Host store, int port) {
    try (Socket socket = store.socket()) {
      socket.connect(new InetSocketAddress(store.address(), port), SLOW_CONNECT_MS);
      socket.setSoTimeout(SILENCE_MS);
      socket.getOutputStream().write(HexFormat.of().parseHex(OPTIONS));
      var _ = socket.getInputStream().read();
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }

  /** Waits until the node's JVM shows this offset from the true time. */
  static boolean showsOffset(HostNode node, Duration offset) {
    InstantSource expected = InstantSource.offset(InstantSource.system(), offset);
    try {
      Waiting.awaitTrue(
          "the step of the clock",
          NodeApi.ANSWER_LIMIT,
          () ->
              wallClock(node)
                  .map(date -> Duration.between(date, expected.instant()).abs())
                  .filter(error -> error.compareTo(CLOCK_TOLERANCE) < 0)
                  .isPresent());
      return true;
    } catch (FleetException notSeen) {
      return false;
    }
  }

  /** The refusal of times in the wrong order names the node's "now", and needs no journal. */
  private static Optional<Instant> wallClock(HostNode node) {
    String[] words =
        node.api().get("/v1/audit/diff?from=now&to=2000-01-01").message().split(" is after ", 2);
    return words.length == 2 ? Optional.of(Instant.parse(words[0])) : Optional.empty();
  }
}
