package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import io.mycelium.support.Fields;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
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

  public VolumeRecord withDamage(UnaryOperator<Damage> change) {
    return with(copies.with(change.apply(copies.damage())));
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

  /** Whether its user has the file of its only copy, which then has no label. */
  public boolean isAttachedDirectly() {
    return !isReplicated() && claim.state() == Claim.State.ATTACHED;
  }

  /**
   * The volume as people see it.
   *
   * @param problems why a node can't serve its copy; empty if it can
   * @param remark shown unless the volume is unavailable
   */
  public Volume volume(Function<NodeId, String> problems, String remark) {
    List<NodeId> current =
        Stream.concat(Stream.of(copies.primary()), copies.current().stream()).distinct().toList();
    List<String> found = current.stream().map(problems).toList();
    Damage damage = copies.damage();
    boolean isComplete =
        found.stream().filter(String::isEmpty).count() >= copies.staying().size()
            && copies.notes().difference().isEmpty()
            && damage.lost().isEmpty();
    boolean isServed = found.getFirst().isEmpty();
    String cause =
        Stream.concat(found.stream(), Stream.of(copies.notes().difference()))
            .filter(it -> !it.isEmpty())
            .findFirst()
            .orElse(copies.note());
    return new Volume(
        name,
        sizeBytes,
        copies.staying().size(),
        Copies.texts(current),
        !isServed ? "unavailable" : !ready ? "creating" : isComplete ? "healthy" : "degraded",
        claim.state() == Claim.State.FREE ? "" : claim.user(),
        source,
        !isServed
            ? cause
            : Stream.of(damage.text(), cause, remark)
                .filter(it -> !it.isEmpty())
                .collect(Collectors.joining("; ")));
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
        copies.json(),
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
    Fields claim = json.object("claim");
    return new VolumeRecord(
        name,
        json.text("id"),
        json.number("size"),
        new Source(Source.Kind.valueOf(source.text("kind")), source.text("name")),
        Instant.parse(json.text("created")),
        json.flag("ready"),
        Copies.parse(json.object("copies")),
        new Claim(
            claim.text("user"),
            claim.number("generation"),
            Claim.State.valueOf(claim.text("state")),
            claim.text("node")));
  }
}
