package io.mycelium.benchmarks.swarm;

import java.util.List;

/** What a host runs in a race. */
sealed interface Part {
  /** A rival or a server. */
  record Program(List<String> command) implements Part {
    Program(String... command) {
      this(List.of(command));
    }
  }

  /** One of our nodes with a {@link PeerRole}, in the JVM that its host had in the races before. */
  record Peer(List<String> role) implements Part {}

  /** The same in a JVM that has done nothing before, as after a crash. */
  record ColdPeer(List<String> role) implements Part {}
}
