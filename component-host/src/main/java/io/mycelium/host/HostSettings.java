package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.trust.KeyId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The checked values of a {@link HostBuilder}, which describes each. */
record HostSettings(
    KeyId root,
    List<SourceSettings> sources,
    Path directory,
    UpdatePolicy updates,
    Times times,
    Limits limits,
    Set<ComponentId> isolated,
    Set<ComponentId> nativeAllowed,
    Set<ComponentId> calledDirectly,
    Map<ComponentId, Map<String, String>> configurations,
    boolean takesHeapDumps) {
  /**
   * @param collections the least time between forced collections; null for none
   */
  record Times(
      Duration grace,
      Duration refresh,
      Duration acquire,
      Duration start,
      Duration call,
      Duration drain,
      Duration unload,
      @Nullable Duration collections) {}

  record Limits(long memoryBytes, long diskBytes, int keptVersions) {}
}
