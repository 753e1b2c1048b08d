package io.mycelium.storage.volume;

import io.mycelium.api.NodeId;
import io.mycelium.support.Fields;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Where the copies of a volume are.
 *
 * <p>INVARIANT: each node in {@code current} has every acknowledged write, and the primary is one
 * of them.
 *
 * @param epoch grows each time a node starts to serve the volume
 * @param nodes all that have a copy or are to get one
 * @param leaving those that give up their copy once all others have one
 */
public record Copies(
    NodeId primary,
    long epoch,
    List<NodeId> nodes,
    List<NodeId> current,
    List<NodeId> leaving,
    History history,
    Notes notes) {
  private static final int MAX_NOTE_LENGTH = 300;

  /**
   * Texts for people; each may be empty.
   *
   * @param last the last problem or rebuild
   * @param difference how copies differ that should be equal
   * @param fault why the primary can't serve its file
   * @param damage what the checksums have shown
   */
  public record Notes(String last, String difference, String fault, Damage damage) {
    private static final Notes NONE = new Notes("", "", "", Damage.NONE);
  }

  /** A new volume, whose other copies are still to be made. */
  public static Copies of(NodeId primary, List<NodeId> others) {
    return new Copies(
        primary,
        0,
        Stream.concat(Stream.of(primary), others.stream()).toList(),
        List.of(primary),
        List.of(),
        History.beginningAt(Label.cleanAfter(0)),
        Notes.NONE);
  }

  /** The nodes that are to keep a copy. */
  public List<NodeId> staying() {
    return nodes.stream().filter(it -> !leaving.contains(it)).toList();
  }

  public String note() {
    return notes.last();
  }

  /** Starts an epoch. */
  public Copies servedBy(NodeId node) {
    if (!current.contains(node)) {
      throw VolumeException.unavailable("the copy on %s is out of date".formatted(node));
    }
    return new Copies(node, epoch + 1, nodes, current, leaving, history, notes).failing("");
  }

  /** Starts an epoch in which only this node's copy counts. The number of copies stays. */
  public Copies recoveredOn(NodeId node, History next) {
    List<NodeId> kept =
        Stream.of(List.of(node), current, staying())
            .flatMap(List::stream)
            .distinct()
            .limit(staying().size())
            .toList();
    return new Copies(node, epoch + 1, kept, List.of(node), List.of(), next, Notes.NONE);
  }

  public Copies withCurrent(NodeId node) {
    return nodes.contains(node) ? on(nodes, plus(current, node), leaving) : this;
  }

  public Copies withStale(NodeId node) {
    return on(nodes, minus(current, node), leaving);
  }

  /** The node is to have a copy, also if it was leaving. */
  public Copies adding(NodeId node) {
    return on(plus(nodes, node), current, minus(leaving, node));
  }

  public Copies withLeaving(NodeId node) {
    return nodes.contains(node) ? on(nodes, current, plus(leaving, node)) : this;
  }

  public Copies without(NodeId node) {
    return on(minus(nodes, node), minus(current, node), minus(leaving, node));
  }

  /** Puts a node without a copy in the place of another, which is not the primary. */
  public Copies replacing(NodeId lost, NodeId next) {
    return staying().contains(lost) && !nodes.contains(next) && !lost.equals(primary)
        ? without(lost).adding(next)
        : this;
  }

  public Copies with(History next) {
    return new Copies(primary, epoch, nodes, current, leaving, next, notes);
  }

  public Copies noting(String text) {
    return withNotes(cut(text), notes.difference(), notes.fault());
  }

  public Copies differing(String text) {
    return withNotes(notes.last(), cut(text), notes.fault());
  }

  public Copies failing(String text) {
    return withNotes(notes.last(), notes.difference(), cut(text));
  }

  private Copies withNotes(String last, String difference, String fault) {
    return with(new Notes(last, difference, fault, damage()));
  }

  public Damage damage() {
    return notes.damage();
  }

  public Copies with(Damage next) {
    return with(new Notes(notes.last(), notes.difference(), notes.fault(), next));
  }

  private Copies with(Notes next) {
    return new Copies(primary, epoch, nodes, current, leaving, history, next);
  }

  private Copies on(List<NodeId> all, List<NodeId> upToDate, List<NodeId> going) {
    return new Copies(primary, epoch, all, upToDate, going, history, notes);
  }

  private static String cut(String text) {
    return text.substring(0, Math.min(text.length(), MAX_NOTE_LENGTH));
  }

  private static List<NodeId> plus(List<NodeId> nodes, NodeId node) {
    return Stream.concat(nodes.stream(), Stream.of(node)).distinct().toList();
  }

  private static List<NodeId> minus(List<NodeId> nodes, NodeId node) {
    return nodes.stream().filter(each -> !each.equals(node)).toList();
  }

  /** The stored form. A record of an earlier version may lack the last five fields. */
  Map<String, Object> json() {
    return Map.of(
        "primary",
        primary.value(),
        "epoch",
        epoch,
        "nodes",
        texts(nodes),
        "current",
        texts(current),
        "note",
        notes.last(),
        "leaving",
        texts(leaving),
        "history",
        history.json(),
        "difference",
        notes.difference(),
        "fault",
        notes.fault(),
        "damage",
        damage().json());
  }

  static Copies parse(Fields json) {
    return new Copies(
        new NodeId(json.text("primary")),
        json.number("epoch"),
        ids(json, "nodes"),
        ids(json, "current"),
        ids(json, "leaving"),
        History.of(json.object("history")),
        new Notes(
            json.text("note"),
            json.text("difference"),
            json.text("fault"),
            Damage.of(json.object("damage"))));
  }

  private static List<NodeId> ids(Fields json, String key) {
    return json.texts(key).stream().map(NodeId::new).toList();
  }

  static List<String> texts(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
