package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the store keeps of a volume or a snapshot.
 *
 * @param id the name of its files; never reused
 * @param ready whether the first copy is complete
 */
public record VolumeRecord(
    String name,
    String id,
    long sizeBytes,
    Source source,
    Instant created,
    boolean ready,
    Copies copies,
    Claim claim) {
  private static final long FORMAT = 1;

  public VolumeRecord with(Copies next) {
    return new VolumeRecord(name, id, sizeBytes, source, created, ready, next, claim);
  }

  public VolumeRecord with(Claim next) {
    return new VolumeRecord(name, id, sizeBytes, source, created, ready, copies, next);
  }

  public VolumeRecord withSize(long bytes) {
    return new VolumeRecord(name, id, bytes, source, created, ready, copies, claim);
  }

  public VolumeRecord completed() {
    return new VolumeRecord(name, id, sizeBytes, source, created, true, copies, claim);
  }

  public boolean isReplicated() {
    return copies.nodes().size() > 1;
  }

  /** Throws unless the first copy is complete. */
  public VolumeRecord requireReady() {
    if (!ready) {
      throw new VolumeException(
          VolumeException.Reason.UNAVAILABLE,
          "%s is incomplete; wait, repeat the command that creates it, or delete it"
              .formatted(name));
    }
    return this;
  }

  /** The volume, given which nodes are up. */
  public Volume volume(Predicate<NodeId> isUp) {
    List<NodeId> current =
        Stream.concat(Stream.of(copies.primary()), copies.current().stream()).distinct().toList();
    long up = current.stream().filter(isUp).count();
    String state =
        !isUp.test(copies.primary())
            ? "unavailable"
            : !ready ? "creating" : up < copies.nodes().size() ? "degraded" : "healthy";
    return new Volume(
        name,
        sizeBytes,
        copies.nodes().size(),
        texts(current),
        state,
        claim.state() == Claim.State.FREE ? "" : claim.user(),
        source,
        state.equals("unavailable")
            ? "node %s is down".formatted(copies.primary())
            : copies.note());
  }

  public Snapshot snapshot() {
    return new Snapshot(name, source.name(), sizeBytes, created, copies.primary().value());
  }

  Map<String, Object> json() {
    return Map.of(
        "format",
        FORMAT,
        "id",
        id,
        "size",
        sizeBytes,
        "source",
        Map.of("kind", source.kind(), "name", source.name()),
        "created",
        created.toString(),
        "ready",
        ready,
        "copies",
        Map.of(
            "primary", copies.primary().value(),
            "epoch", copies.epoch(),
            "nodes", texts(copies.nodes()),
            "current", texts(copies.current()),
            "note", copies.note()),
        "claim",
        Map.of(
            "user",
            claim.user(),
            "generation",
            claim.generation(),
            "state",
            claim.state(),
            "node",
            claim.node()));
  }

  static VolumeRecord of(String name, Fields json) {
    if (json.number("format") != FORMAT) {
      throw new VolumeException(
          VolumeException.Reason.UNAVAILABLE,
          "the record of %s has format %d, not %d; update storage-management"
              .formatted(name, json.number("format"), FORMAT));
    }
    Fields source = json.object("source");
    Fields copies = json.object("copies");
    Fields claim = json.object("claim");
    return new VolumeRecord(
        name,
        json.text("id"),
        json.number("size"),
        new Source(Source.Kind.valueOf(source.text("kind")), source.text("name")),
        Instant.parse(json.text("created")),
        json.flag("ready"),
        new Copies(
            new NodeId(copies.text("primary")),
            copies.number("epoch"),
            copies.texts("nodes").stream().map(NodeId::new).toList(),
            copies.texts("current").stream().map(NodeId::new).toList(),
            copies.text("note")),
        new Claim(
            claim.text("user"),
            claim.number("generation"),
            Claim.State.valueOf(claim.text("state")),
            claim.text("node")));
  }

  private static List<String> texts(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
