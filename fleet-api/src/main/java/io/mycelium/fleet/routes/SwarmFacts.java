package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts of a download. */
public record SwarmFacts(
    String swarm,
    @Field(oneOf = "fetching complete failed") String state,
    @Field("A percentage such as 80 %") String progress,
    long bytes,
    long fromPeers,
    long fromSources,
    long bytesPerSecond,
    @Field("A percentage such as 80 %") String efficiency,
    long elapsedMs,
    long duplicateBytes,
    long resumedBytes,
    long reusedBytes,
    Map<String, Long> links,
    Map<String, SwarmSource> sources,
    List<String> wrong)
    implements ApiRecord {
  /** The share of one source. */
  public record SwarmSource(
      String link, long bytes, long chunks, long busyMs, @Nullable String trouble)
      implements ApiRecord {}
}
