package io.mycelium.kit.harness;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.RuntimeLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The configuration of a test's node.
 *
 * @param code finds the component's code, given a folder for generated jars
 * @param isolation the operator's minimum isolation tier
 * @param settings the operator's settings
 * @param services the declared services and the stubs
 * @param lacking the facilities that the node does not provide
 * @param dataQuotaBytes the quota of the component's data directory
 * @param limits the runtime's timeouts and intervals
 * @param unloadLimit the time after which an unverified unload counts as a leak
 * @param loadsAtOnce whether the component is loaded before the test begins
 */
record HarnessPlan(
    Function<Path, CodeUnderTest> code,
    Isolation isolation,
    Map<String, String> settings,
    HarnessServices services,
    Set<Facility> lacking,
    long dataQuotaBytes,
    RuntimeLimits limits,
    Duration unloadLimit,
    boolean loadsAtOnce) {
  private static final long DATA_QUOTA_BYTES = 64L * 1024 * 1024;
  private static final Duration UNLOAD_LIMIT = Duration.ofSeconds(10);

  /** Garbage collections are forced more often than on a node, since they delay no real task. */
  private static final Duration COLLECTION_INTERVAL = Duration.ofMillis(100);

  HarnessPlan {
    settings = Map.copyOf(settings);
    lacking = Set.copyOf(lacking);
  }

  static HarnessPlan of(Function<Path, CodeUnderTest> code) {
    RuntimeLimits node = RuntimeLimits.DEFAULTS;
    return new HarnessPlan(
        code,
        Isolation.LAYER,
        Map.of(),
        HarnessServices.NONE,
        Set.of(),
        DATA_QUOTA_BYTES,
        new RuntimeLimits(
            node.start(),
            node.stop(),
            node.interrupted(),
            node.progressInterval(),
            COLLECTION_INTERVAL,
            COLLECTION_INTERVAL),
        UNLOAD_LIMIT,
        true);
  }

  HarnessPlan withIsolation(Isolation other) {
    return new HarnessPlan(
        code, other, settings, services, lacking, dataQuotaBytes, limits, unloadLimit, loadsAtOnce);
  }

  HarnessPlan withMemory(long bytes) {
    return new HarnessPlan(
        code.andThen(found -> found.withMemory(bytes)),
        isolation,
        settings,
        services,
        lacking,
        dataQuotaBytes,
        limits,
        unloadLimit,
        loadsAtOnce);
  }

  HarnessPlan withSetting(String key, String value) {
    Map<String, String> more = new TreeMap<>(settings);
    more.put(key, value);
    return new HarnessPlan(
        code, isolation, more, services, lacking, dataQuotaBytes, limits, unloadLimit, loadsAtOnce);
  }

  HarnessPlan withServices(HarnessServices more) {
    return new HarnessPlan(
        code, isolation, settings, more, lacking, dataQuotaBytes, limits, unloadLimit, loadsAtOnce);
  }

  HarnessPlan withLacking(Facility facility) {
    Set<Facility> more = EnumSet.of(facility);
    more.addAll(lacking);
    return new HarnessPlan(
        code,
        isolation,
        settings,
        services,
        more,
        dataQuotaBytes,
        limits,
        unloadLimit,
        loadsAtOnce);
  }

  HarnessPlan withDataQuota(long bytes) {
    return new HarnessPlan(
        code, isolation, settings, services, lacking, bytes, limits, unloadLimit, loadsAtOnce);
  }

  HarnessPlan withStartLimit(Duration start) {
    RuntimeLimits changed =
        new RuntimeLimits(
            start,
            limits.stop(),
            limits.interrupted(),
            limits.progressInterval(),
            limits.collectionInterval(),
            limits.leakedCollectionInterval());
    return new HarnessPlan(
        code,
        isolation,
        settings,
        services,
        lacking,
        dataQuotaBytes,
        changed,
        unloadLimit,
        loadsAtOnce);
  }

  HarnessPlan withUnloadLimit(Duration limit) {
    return new HarnessPlan(
        code, isolation, settings, services, lacking, dataQuotaBytes, limits, limit, loadsAtOnce);
  }

  HarnessPlan loadedByTheTest() {
    return new HarnessPlan(
        code, isolation, settings, services, lacking, dataQuotaBytes, limits, unloadLimit, false);
  }
}
