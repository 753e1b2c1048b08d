package io.mycelium.benchmarks.swarm;

import java.util.List;

/** The program that a host runs in a race. */
sealed interface Part {
  /** A rival or a server. */
  record Program(List<String> command) implements Part {
    Program(String... command) {
      this(List.of(command));
    }
  }

  /** One of our nodes with a {@link PeerRole}, in the JVM that its host had in the races before. */
  record Peer(List<String> role) implements Part {}

  /** One of our nodes in a new JVM, as after a crash. */
  record ColdPeer(List<String> role) implements Part {}
}
