package io.mycelium.audit.views;

import io.mycelium.fleet.routes.UsageApi.AttemptUsageFacts;
import io.mycelium.runtime.AttemptUsage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The usage of an attempt as it is shown. */
public final class UsageView {
  private static final String UNMEASURED =
      "not measured, as in a Java task, in a batch, or after a time limit or a restart";

  private UsageView() {}

  /** The facts of an attempt that has run; its usage is null if none was stored. */
  public static AttemptUsageFacts of(@Nullable AttemptUsage usage) {
    if (usage == null) {
      return new AttemptUsageFacts(null, null, null, List.of(), UNMEASURED);
    }
    List<String> sampled = new ArrayList<>();
    if (usage.processorSampled()) {
      sampled.add("processor-ms");
    }
    if (usage.memorySampled()) {
      sampled.add("peak-memory-bytes");
    }
    return new AttemptUsageFacts(
        usage.durationMs(), usage.processorMs(), usage.peakMemoryBytes(), sampled, missing(usage));
  }

  /** Why figures are missing; null if none is. */
  public static @Nullable String missing(@Nullable AttemptUsage usage) {
    if (usage == null) {
      return UNMEASURED;
    }
    if (usage.durationMs() != null
        && usage.processorMs() != null
        && usage.peakMemoryBytes() != null) {
      return null;
    }
    return usage.adopted()
        ? "adopted after a restart, which loses the samples"
        : "too short to sample";
  }
}
