package io.mycelium.benchmarks.swarm;

import org.jspecify.annotations.Nullable;

/**
 * A way to bring a file to many hosts.
 *
 * @param name in the rows
 * @param hosts how many take part
 * @param sources how many hosts, from the first, have the file and want nothing
 * @param commands the command of each host
 * @param successor the command of the second host after it was killed at half; null if it is not
 *     killed
 */
record Candidate(
    String name, int hosts, int sources, Commands commands, @Nullable Commands successor) {
  /** A candidate in which no process is killed. */
  Candidate(String name, int hosts, int sources, Commands commands) {
    this(name, hosts, sources, commands, null);
  }

  /** A copy whose second host is killed at half and runs its command again. */
  Candidate killed() {
    return new Candidate(name, hosts, sources, commands, commands);
  }

  /** The processes of an entrant. */
  @FunctionalInterface
  interface Commands {
    /**
     * The part of a host.
     *
     * @param address where it listens
     */
    Part of(int host, String address);
  }
}
