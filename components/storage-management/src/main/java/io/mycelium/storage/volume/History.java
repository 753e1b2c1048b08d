package io.mycelium.storage.volume;

import io.mycelium.support.Fields;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The labels that a volume's record knows. A branch begins whenever a copy falls behind, so writes
 * that a restored record has never heard of show as an unknown branch or a generation past its end.
 *
 * @param floor every current copy has at least this generation
 * @param branches the oldest first
 */
public record History(long floor, List<Branch> branches) {
  /** That of a volume whose files have had no label. */
  public static final History NONE = new History(0, List.of(new Branch(0, 0)));

  private static final int MAX_BRANCHES = 8;

  /** A random id, and the generation at which the branch before it has ended. */
  public record Branch(long id, long start) {}

  /** A history to which no existing copy belongs. */
  public static History beginningAt(long generation) {
    return new History(generation, List.of(new Branch(newBranch(), generation)));
  }

  public static long newBranch() {
    return UUID.randomUUID().getMostSignificantBits() >>> 32;
  }

  public Branch last() {
    return branches.getLast();
  }

  public boolean knows(long branch) {
    return branches.stream().anyMatch(it -> it.id() == branch);
  }

  /** Adds a branch, unless it is known. */
  public History branching(long branch, long generation) {
    if (knows(branch)) {
      return this;
    }
    Stream<Branch> kept = branches.stream().skip(branches.size() < MAX_BRANCHES ? 0 : 1);
    return new History(
        floor, Stream.concat(kept, Stream.of(new Branch(branch, generation))).toList());
  }

  public History withFloor(long generation) {
    return new History(generation, branches);
  }

  /**
   * Whether a copy has no acknowledged write that the primary lacks. It may be one generation
   * ahead, since it may have been a primary that failed while it wrote its labels.
   *
   * @param newest the primary's generation
   */
  public boolean covers(Label copy, long newest) {
    for (int index = 0; index < branches.size(); index++) {
      if (branches.get(index).id() == copy.branch()) {
        long end = index + 1 < branches.size() ? branches.get(index + 1).start() : newest;
        return copy.generation() - 1 <= end;
      }
    }
    return copy.generation() == Label.INCOMPLETE;
  }

  Map<String, Object> json() {
    return Map.of(
        "floor", floor, "branches", branches.stream().map(it -> it.id + ":" + it.start).toList());
  }

  static History of(Fields json) {
    List<Branch> branches =
        json.texts("branches").stream()
            .map(text -> text.split(":", 2))
            .map(parts -> new Branch(Long.parseLong(parts[0]), Long.parseLong(parts[1])))
            .toList();
    return branches.isEmpty() ? NONE : new History(json.number("floor"), branches);
  }
}
