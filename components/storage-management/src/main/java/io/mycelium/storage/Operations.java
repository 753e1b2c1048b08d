package io.mycelium.storage;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Names;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.Snapshot;
import io.mycelium.storage.volume.Source;
import io.mycelium.storage.volume.Volume;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.Volumes;
import io.mycelium.support.Fields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The inputs and results of the tasks behind the commands, for any backend. */
record Operations(Volumes volumes) {
  static final int MAX_REPLICAS = 5;

  /** So many volumes always fit into the result of a task. */
  private static final int PAGE = 50;

  Object run(String operation, Fields input) throws InterruptedException {
    return switch (operation) {
      case "create" -> json(volumes.create(request(input)));
      case "list" -> page(input.only("snapshots", "after"));
      case "snapshot" ->
          json(
              volumes.snapshot(
                  name(input.only("name", "snapshot"), "name"), name(input, "snapshot")));
      case "expand" ->
          expand(name(input.only("name", "size"), "name"), Sizes.parse(input.text("size")));
      case "delete" -> Map.of("deleted", volumes.delete(name(input.only("name"), "name")));
      case "delete-snapshot" ->
          Map.of("deleted", volumes.deleteSnapshot(name(input.only("name"), "name")));
      default ->
          throw invalid(
              "there is no operation '%s'; see 'mycelium describe component storage-management'"
                  .formatted(operation));
    };
  }

  private static Volumes.Request request(Fields input) {
    var _ = input.only("name", "size", "replicas", "on", "from-snapshot", "from-volume");
    String name = name(input, "name");
    if (input.has("from-snapshot") && input.has("from-volume")) {
      throw invalid("a volume has one source; give from-snapshot or from-volume");
    }
    Source source =
        input.has("from-snapshot")
            ? new Source(Source.Kind.SNAPSHOT, name(input, "from-snapshot"))
            : input.has("from-volume")
                ? new Source(Source.Kind.VOLUME, name(input, "from-volume"))
                : Source.EMPTY;
    if (!input.has("size") && source.equals(Source.EMPTY)) {
      throw invalid("volume %s needs a size, such as 10GiB".formatted(name));
    }
    return new Volumes.Request(
        name,
        input.has("size") ? Sizes.parse(input.text("size")) : 0,
        input.has("replicas") ? replicas(input.number("replicas")) : 1,
        Optional.of(input.text("on")).filter(on -> !on.isEmpty()).map(NodeId::new),
        source);
  }

  static int replicas(long count) {
    if (count < 1 || count > MAX_REPLICAS) {
      throw invalid("a volume has 1 to %d replicas, not %d".formatted(MAX_REPLICAS, count));
    }
    return (int) count;
  }

  private Object expand(String name, long sizeBytes) throws InterruptedException {
    Volume volume = volumes.expand(name, sizeBytes);
    if (volume.sizeBytes() > Sizes.rounded(sizeBytes)) {
      throw new VolumeException(
          Reason.OUT_OF_RANGE,
          "volume %s has %s and can't shrink to %s"
              .formatted(name, Sizes.text(volume.sizeBytes()), Sizes.text(sizeBytes)));
    }
    return json(volume);
  }

  private Object page(Fields input) throws InterruptedException {
    String after = input.text("after");
    List<Map<String, Object>> items =
        (input.flag("snapshots")
                ? volumes.snapshots().stream().map(Operations::json)
                : volumes.list().stream().map(Operations::json))
            .filter(item -> String.valueOf(item.get("name")).compareTo(after) > 0)
            .toList();
    return Map.of("items", items.stream().limit(PAGE).toList(), "more", items.size() > PAGE);
  }

  static String name(Fields input, String key) {
    return Names.checked(input.text(key).toLowerCase(Locale.ROOT));
  }

  static Map<String, Object> json(Volume volume) {
    return Map.of(
        "name", volume.name(),
        "size", Sizes.text(volume.sizeBytes()),
        "size-bytes", volume.sizeBytes(),
        "replicas", volume.replicas(),
        "nodes", volume.nodes(),
        "state", volume.state(),
        "user", volume.user(),
        "detail", volume.detail());
  }

  static Map<String, Object> json(Snapshot snapshot) {
    return Map.of(
        "name", snapshot.name(),
        "volume", snapshot.volume(),
        "size", Sizes.text(snapshot.sizeBytes()),
        "size-bytes", snapshot.sizeBytes(),
        "created", snapshot.created().toString(),
        "node", snapshot.node());
  }

  private static VolumeException invalid(String message) {
    return new VolumeException(Reason.INVALID, message);
  }
}
