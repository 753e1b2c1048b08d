package io.mycelium.runtime.confinement;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The port for limiting processes through the operating system, which not every system allows. */
public interface Confinement {
  /** The name of the capability of a node on which it {@linkplain #hasLimits has limits}. */
  String CAPABILITY = "cgroup-limits";

  /**
   * The joint limits of a group of processes.
   *
   * @param memoryBytes all their memory
   * @param pids the most processes and threads
   */
  record Limits(long memoryBytes, int pids) {}

  /** Why the kernel has killed or refused a process. */
  enum Shortage {
    /** The processes had reached their limit of memory. */
    MEMORY,
    /** The machine, or a group above them, had no memory left. */
    MACHINE_MEMORY,
    /** They had reached their limit of processes and threads. */
    PROCESSES
  }

  /**
   * The kernel's counts for a group; each is null if the kernel does not keep it.
   *
   * @param processorMs of all processes that were ever in it
   * @param peakBytes includes the cached pages of files
   * @param cachedBytes those pages at present, and the kernel's caches
   */
  record Counts(@Nullable Long processorMs, @Nullable Long peakBytes, long cachedBytes) {}

  /** A group of confined processes. */
  interface Held extends AutoCloseable {
    /** The limit that the processes have hit so far; still known after {@link #close}. */
    default Optional<Shortage> shortage() {
      return Optional.empty();
    }

    /** The counts so far, until {@link #close}. */
    default Counts counts() {
      return new Counts(null, null, 0);
    }

    /** Kills all processes of the group at once, where the system can. */
    void kill();

    /** Kills the remaining processes, and removes the group once it is empty. */
    @Override
    void close();
  }

  /**
   * Confines a process and its future descendants. Does nothing where the system can't.
   *
   * @param name the group's name, unique on this machine
   * @throws IllegalStateException if the system refuses the process, for example because it has
   *     ended
   */
  Held hold(String name, long pid, Limits limits);

  /** The group that an earlier JVM of the node has made with {@link #hold}; it may be gone. */
  default Held find(String name) {
    return none("").hold(name, 0, new Limits(0, 0));
  }

  /**
   * A nested confinement, whose groups share these limits.
   *
   * @param name the parent group's name, unique on this machine
   */
  Confinement within(String name, Limits together);

  /**
   * Kills and removes the groups with this name prefix, which a node's earlier process has left.
   *
   * @param spared the names of the groups that stay
   */
  void endLeftovers(String names, List<String> spared);

  /** Whether the confinement enforces limits, and does not only kill as a group. */
  default boolean hasLimits() {
    return false;
  }

  /** A human-readable description of the confinement and its reason. */
  String describe();

  /** A confinement that limits nothing. */
  static Confinement none(String why) {
    return new NoConfinement(why);
  }
}
