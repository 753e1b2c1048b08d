package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The facts of a node. */
public sealed interface NodeFacts extends ApiRecord {
  /** In a view of the past, a node that had stopped on purpose and was not yet lost. */
  record Stopped(boolean stopped) implements NodeFacts {}

  /** The facts that every node has. */
  record Summary(
      String node,
      String kind,
      String state,
      String zone,
      long incarnation,
      @Field(
              value = "Their number, or ? if it is unknown",
              of = {Long.class, String.class})
          Object instances,
      String address,
      @Nullable Long term,
      String knownFrom)
      implements NodeFacts {}

  /** Marks a worker, which is no member of the cluster. */
  record Worker(boolean worker) implements NodeFacts {}

  /** The facts from the node's entity, if that has answered. */
  record Recorded(boolean drained, List<String> components, int processors) implements NodeFacts {}

  /** The facts from the node's card. */
  record Announced(
      double cpuIdle,
      long memoryFreeBytes,
      long memoryTotalBytes,
      long diskFreeBytes,
      int dataPort,
      String holdings,
      long releasesVerified)
      implements NodeFacts {}

  /** The node's reputation as a download source, on the node that answers. */
  record Opinion(
      String asSource, @Nullable Instant quarantinedUntil, double honesty, int complaints)
      implements NodeFacts {}

  /** The version that the node runs, and whether it was removed. */
  record Program(@Nullable String version, @Nullable Boolean removed) implements NodeFacts {}

  /** Marks a node that runs programs without the sandbox. */
  record Unconfined(boolean unconfined) implements NodeFacts {}

  /** Why the node takes no programs, and what to do; empty if it takes them. */
  record NoPrograms(String noPrograms) implements NodeFacts {}

  /** The node's present and missing capabilities; not in lists. */
  record Capabilities(List<String> capabilities, List<MissingCapability> missingCapabilities)
      implements NodeFacts {}

  /** The node's labels as KEY=VALUE, its CPUs, and how many of them tasks claim; not in lists. */
  record Offer(List<String> labels, double cpus, double claimedCpus) implements NodeFacts {}

  /** The node's name, and the time of its first event. */
  record Origin(@Nullable String name, @Nullable Instant created) implements NodeFacts {}

  /** A capability that the node lacks, and how to get it. */
  record MissingCapability(String capability, String remedy) implements ApiRecord {}
}
