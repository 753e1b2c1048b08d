package io.mycelium.node.problem;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.KeyValueStore;
import io.mycelium.distribution.release.LogQuota;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.settings.EndpointSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Finds the caps of which more than 80 % is used. */
public final class Caps {
  /** The share of a cap above which it is listed. */
  static final int NEAR_PERCENT = 80;

  private static final String CORE = "core:";

  private Caps() {}

  static boolean isNear(long used, long max) {
    return used * 100 > max * NEAR_PERCENT;
  }

  /** The problem of one cap; {@code unit} is a plural. */
  public static Optional<Finding> of(
      String subject, long used, long max, String unit, String remedy) {
    return isNear(used, max)
        ? Optional.of(
            Finding.of(
                ProblemCode.CAP_NEAR,
                subject,
                "%d of at most %d %s".formatted(used, max, unit),
                remedy))
        : Optional.empty();
  }

  /** The problem of a key-value store, named after its component or {@code core:NAME}. */
  public static Optional<Finding> ofStore(String store, KeyValueReply.Usage usage) {
    String subject = "store/" + store;
    boolean core = store.startsWith(CORE);
    String remove = "remove the %s that are no longer needed".formatted(store.replace(CORE, ""));
    return of(
            subject,
            usage.valueBytes(),
            KeyValueActor.MAX_TOTAL_BYTES,
            "bytes of values",
            core ? remove : "have the component delete or shorten values")
        .or(
            () ->
                of(
                    subject,
                    usage.keys(),
                    KeyValueStore.MAX_KEYS,
                    "keys",
                    core ? remove : "have the component delete keys"))
        .map(finding -> core ? finding : finding.of(new ComponentId(store)));
  }

  /** The problems of the addresses at which components have reserved so many ports. */
  public static List<Finding> ofPorts(Map<String, Long> countByHost, EndpointSettings range) {
    return countByHost.entrySet().stream()
        .flatMap(
            host ->
                of(
                    "ports/" + host.getKey(),
                    host.getValue(),
                    range.lastPort() - range.firstPort() + 1L,
                    "reserved ports",
                    "widen mycelium.endpoints on all members and run 'mycelium restart' on each, or have components release ports")
                    .stream())
        .toList();
  }

  /** The problems of the release log; {@code times} gives the time of a statement. */
  public static List<Finding> ofReleaseLog(
      ReleaseLog log, long maxBytes, LongFunction<Optional<Instant>> times) {
    Stream<Finding> quotas =
        LogQuota.above(NEAR_PERCENT, log.entriesFrom(1), maxBytes).stream()
            .flatMap(quota -> of(quota).map(is -> is.since(times.apply(quota.since()))).stream());
    return Stream.concat(quotas, ofHeap(log.lastIndex(), Runtime.getRuntime().maxMemory()).stream())
        .toList();
  }

  /** The problem of a release log that takes nearly half of a heap. */
  static Optional<Finding> ofHeap(long statements, long heapBytes) {
    return of(
        "release-log/heap",
        statements,
        heapBytes / 2 / ReleaseLog.HEAP_PER_STATEMENT,
        "statements that this heap holds well",
        "raise MYCELIUM_HEAP on all nodes, workers too, and run 'mycelium restart' on each");
  }

  private static Optional<Finding> of(LogQuota quota) {
    String larger =
        "raise mycelium.release-log.max-bytes on all members, and run 'mycelium restart' on each";
    String key = "key/" + quota.key().map(KeyId::shortForm).orElse("");
    long used = quota.usedBytes();
    long max = quota.maxBytes();
    return switch (quota.kind()) {
      case LOG -> of("release-log", used, max, "bytes that publications may fill", larger);
      case PUBLICATIONS ->
          of(
              key + "/publications",
              used,
              max,
              "bytes that one key may publish in the release log",
              larger + "; or publish with another key, after 'mycelium release delegate'");
      case WITHDRAWALS ->
          of(
              key + "/withdrawals",
              used,
              max,
              "bytes of one key's withdrawals and bounds in the release log",
              "sign further ones with another key, or with the root");
    };
  }
}
