package io.mycelium.actors.capability;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The labels, processors, disk and memory for programs of a node, and the end of its certificate.
 *
 * @param milliCpus the thousandths of processors that tasks may reserve
 * @param claimedMilliCpus the thousandths that attempts on the node hold or wait for
 * @param disk null if it is unknown
 * @param programBytes the memory with which one more program would start at once
 * @param certificateEndMs when its certificate expires; 0 if it does not tell
 * @param maxTaskBytes the memory for programs that services and residents leave
 */
public record NodeOffer(
    List<String> labels,
    int milliCpus,
    long claimedMilliCpus,
    @Nullable NodeDisk disk,
    long programBytes,
    long certificateEndMs,
    long maxTaskBytes) {
  /** Copies the list. */
  public NodeOffer {
    labels = List.copyOf(labels);
  }

  /** An offer without the end of a certificate. */
  public NodeOffer(
      List<String> labels,
      int milliCpus,
      long claimedMilliCpus,
      @Nullable NodeDisk disk,
      long programBytes) {
    this(labels, milliCpus, claimedMilliCpus, disk, programBytes, 0, 0);
  }

  /** An offer without measurements. */
  public NodeOffer(List<String> labels, int milliCpus, long claimedMilliCpus) {
    this(labels, milliCpus, claimedMilliCpus, null, 0, 0, 0);
  }

  /** A copy with these measurements. */
  public NodeOffer with(NodeDisk measured, long forPrograms) {
    return new NodeOffer(
        labels, milliCpus, claimedMilliCpus, measured, forPrograms, certificateEndMs, maxTaskBytes);
  }

  /** A copy with the expiry of the node's certificate. */
  public NodeOffer certifiedUntil(Instant end) {
    return new NodeOffer(
        labels, milliCpus, claimedMilliCpus, disk, programBytes, end.toEpochMilli(), maxTaskBytes);
  }

  /** A copy with the memory that services and residents leave. */
  public NodeOffer leavingForTasks(long bytes) {
    // Zero would mean that the node does not tell.
    return new NodeOffer(
        labels,
        milliCpus,
        claimedMilliCpus,
        disk,
        programBytes,
        certificateEndMs,
        Math.max(1, bytes));
  }

  /** Whether a program with this memory is known not to fit beside the services and residents. */
  public boolean neverFits(long bytes) {
    return maxTaskBytes > 0 && bytes > maxTaskBytes;
  }

  NodeOffer claiming(long claimed) {
    return new NodeOffer(
        labels, milliCpus, claimed, disk, programBytes, certificateEndMs, maxTaskBytes);
  }

  /** Why the node can't run a task with these demands even when idle; empty if it can. */
  public Optional<String> lack(List<String> where, int wantedMilliCpus) {
    if (wantedMilliCpus > milliCpus) {
      return Optional.of(
          "has %s CPUs, needed are %s (mycelium.cpus)"
              .formatted(Cpus.text(milliCpus), Cpus.text(wantedMilliCpus)));
    }
    return where.stream()
        .filter(label -> !labels.contains(label))
        .findFirst()
        .map("lacks the label %s (mycelium.labels)"::formatted);
  }
}
