package io.mycelium.services.network;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The WireGuard state of an interface, without its private key.
 *
 * @param peers the allowed addresses of each public key
 * @param handshakes the time of the last handshake with each peer, in seconds since 1970
 */
record Device(String publicKey, long port, Map<String, String> peers, List<Long> handshakes) {
  static final Device ABSENT = new Device("", 0, Map.of(), List.of());

  /** WireGuard discards a session of this age. */
  private static final Duration SESSION = Duration.ofMinutes(3);

  /** Reads the output of {@code wg show NAME dump}. */
  static Device parse(String dump) {
    List<String[]> lines = dump.lines().map(line -> line.split("\t", -1)).toList();
    if (lines.isEmpty()) {
      return ABSENT;
    }
    List<String[]> peers = lines.subList(1, lines.size());
    return new Device(
        lines.getFirst()[1],
        Long.parseLong(lines.getFirst()[2]),
        peers.stream().collect(Collectors.toMap(peer -> peer[0], peer -> peer[3])),
        peers.stream().map(peer -> Long.parseLong(peer[4])).toList());
  }

  /** The number of peers with a valid session. */
  long connected(Instant now) {
    return handshakes.stream().filter(at -> at > now.minus(SESSION).getEpochSecond()).count();
  }
}
