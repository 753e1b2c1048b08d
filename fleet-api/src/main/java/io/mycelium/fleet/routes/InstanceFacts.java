package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts of a component on a node. */
public sealed interface InstanceFacts extends ApiRecord {
  /**
   * The instance's newest slot, then all bundles and slots. A past state lacks the fields that are
   * not stored.
   */
  record Summary(
      String instance,
      String version,
      String bundle,
      String slot,
      long generation,
      int leases,
      long leaked,
      String node,
      String component,
      @Nullable Boolean atHome,
      long incarnation,
      long lostIncarnation,
      @Nullable Integer waiting,
      List<InstanceBundle> bundles,
      @Nullable List<Conduct> conduct,
      @Nullable Map<String, String> settings,
      List<Slot> slots)
      implements InstanceFacts {}

  /** The time of the instance's first event. */
  record Origin(@Nullable Instant created) implements InstanceFacts {}

  /** A bundle on the disk. */
  record InstanceBundle(
      String version,
      String state,
      String root,
      String detail,
      @Nullable Long failures,
      @Nullable Instant retryAt,
      @Nullable Boolean yanked,
      @Nullable Download download)
      implements ApiRecord {}

  /** The progress of a bundle's download. */
  record Download(
      long doneBytes,
      long bytes,
      long bytesPerSecond,
      long peers,
      long sources,
      long efficiency,
      long duplicateBytes,
      Map<String, SourceBytes> from)
      implements ApiRecord {}

  /** The bytes that one source sent. */
  record SourceBytes(long bytes, String link) implements ApiRecord {}

  /** The failures of a version. */
  record Conduct(
      String version, int strikes, int deaths, String isolation, @Nullable String evidence)
      implements ApiRecord {}

  /** A version in memory. */
  record Slot(
      long generation,
      String version,
      String state,
      String detail,
      long memoryBytes,
      String isolation,
      @Nullable String isolationReason,
      @Nullable Deferral deferred,
      long logIndex,
      List<String> holders)
      implements ApiRecord {}

  /** A replacement that the component has put off. */
  record Deferral(String to, Instant until, Instant since, int answers, Instant atMostUntil)
      implements ApiRecord {}
}
