package io.mycelium.ram;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.ram.contract.DistributedRam;
import io.mycelium.ram.contract.DistributedRam.Link;
import io.mycelium.ram.contract.DistributedRam.SourceStatus;
import io.mycelium.ram.contract.DistributedRam.Tracking;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.ByteChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The component {@code distributed-ram}: offers {@link DistributedRam} on its node. */
public final class DistributedRamSystem implements Component {
  /** How long a source waits for one write or answer. */
  private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(30);

  /** How long a replica waits for a frame; a paused writer sends none. */
  private static final Duration REPLICA_TIMEOUT = Duration.ofDays(1);

  private record Started(Host host, Trackers trackers, MemoryReplicationEngine engine) {}

  private record NodeHost(ComponentContext context) implements Host {
    @Override
    public ByteChannel connect(String node) throws IOException {
      return context.messaging().open(new NodeId(node), Wire.STREAM, SOURCE_TIMEOUT);
    }

    @Override
    public Executor executor() {
      return context.executor();
    }

    @Override
    public Arena arena() {
      return context.arena(1L << 30);
    }

    @Override
    public long now() {
      return System.nanoTime();
    }

    @Override
    public void warn(String line) {
      context.log().warn(line);
    }
  }

  private volatile @Nullable Started started;

  @Override
  public void start(ComponentContext context) throws IOException {
    Host host = new NodeHost(context);
    SecureRandom random = new SecureRandom();
    Trackers trackers = new Trackers(host, new PageHash(random), context.data().path());
    var engine = new MemoryReplicationEngine(host, trackers, random, ReplicaFiles.bootId());
    started = new Started(host, trackers, engine);
    context
        .messaging()
        .onStream(
            REPLICA_TIMEOUT,
            (_, name, stream) -> {
              if (!name.equals(Wire.STREAM)) {
                throw new IOException(
                    "this version speaks %s, not %s".formatted(Wire.STREAM, name));
              }
              engine.serve(stream);
            });
    context.timers().every(Duration.ofMinutes(1), () -> engine.closeIdleSources(host.now()));
    context.services().offer(DistributedRam.class, engine);
  }

  @Override
  public byte[] run(TaskContext task) throws IOException {
    Started parts = Objects.requireNonNull(started);
    return Json.bytes(
        switch (task.operation()) {
          case "status" -> status(parts);
          case "measure" -> TrackerTimes.measure(parts.host, parts.trackers);
          default ->
              throw Arguments.invalid(
                  "unknown operation '%s': use status or measure", task.operation());
        });
  }

  private static Map<String, Object> status(Started parts) {
    String problem = parts.trackers.scanProblem();
    Map<String, Object> sources = new LinkedHashMap<>();
    parts.engine.sources().forEach((name, source) -> sources.put(name, describe(source)));
    Map<String, Object> replicas = new LinkedHashMap<>();
    parts.engine.replicas().forEach(replica -> replicas.put(replica.name(), replica.file()));
    Map<String, Object> status = new LinkedHashMap<>();
    status.put(
        "tracking", (problem.isEmpty() ? Tracking.PAGEMAP_SCAN : Tracking.HASH_SWEEP).name());
    status.put("problem", problem);
    status.put("sources", sources);
    status.put("replicas", replicas);
    return status;
  }

  private static Map<String, Object> describe(SourceStatus source) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("tracking", source.tracking().name());
    fields.put("throttlePercent", source.throttlePercent());
    fields.put("links", source.links().stream().map(DistributedRamSystem::describe).toList());
    return fields;
  }

  private static Map<String, Object> describe(Link link) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("node", link.node());
    fields.put("state", link.state().name());
    fields.put("committedEpoch", link.committedEpoch());
    fields.put("remainingBytes", link.remainingBytes());
    fields.put("sentBytes", link.sentBytes());
    fields.put("bytesPerSecond", link.bytesPerSecond());
    fields.put("problem", link.problem());
    return fields;
  }

  @Override
  public void stop() {
    Started parts = started;
    if (parts != null) {
      parts.engine.close();
    }
  }
}
