package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts of a release. */
public sealed interface ReleaseFacts extends ApiRecord {
  /** The release's statement in the release log. */
  record Summary(
      String release,
      long index,
      @Nullable Instant time,
      String publisher,
      List<String> signers,
      long size,
      String state)
      implements ReleaseFacts {}

  /** The statement that yanked or revoked the release. */
  record Withdrawal(
      long withdrawnAt,
      @Nullable Instant withdrawnTime,
      @Nullable List<String> withdrawnBy,
      String reason)
      implements ReleaseFacts {}

  /** The bound that excludes the release. */
  record Barred(String reason) implements ReleaseFacts {}

  /** The facts from the manifest of the first bundle, and the root of each platform's bundle. */
  record Contents(
      String root,
      String envelope,
      int chunks,
      String main,
      String api,
      String retention,
      long memoryBytes,
      String isolation,
      Map<String, String> operations,
      List<String> permissions,
      String component,
      Map<String, String> platforms)
      implements ReleaseFacts {}
}
