package io.mycelium.distribution.extension;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A table that a component declares. A node reads its rows without loading the component.
 *
 * @param item the fact that holds the name of a row
 * @param empty the text that is shown instead of a table without rows
 */
public record Table(
    String name, String title, String item, Source source, List<Column> columns, String empty) {
  /** The source of the rows. */
  public sealed interface Source {}

  /** A row for each entry with this prefix in the component's key-value store. */
  public record Store(String prefix) implements Source {}

  /**
   * A row for each task of an operation, with the fields of the task's status.
   *
   * @param progress a regular expression whose named groups are the status of a task that has only
   *     a progress text; empty for none. Only the installation's own extensions can have one
   * @param move moves the task of a {@code row} off a drained node, instead of a restart
   */
  public record Tasks(String operation, String progress, Optional<Step> move) implements Source {}

  /** The rows of the route {@code /v1/volumes}. */
  public record Volumes() implements Source {}

  /** How a value is shown. */
  public enum Type {
    /** As plain text. */
    TEXT,
    /** Aligned to the right. */
    NUMBER,
    /** As a badge. */
    STATE,
    /** The id of a node. */
    NODE,
    /** A list of ids of nodes. */
    NODES,
    /** A number of bytes. */
    BYTES,
    /** A time in ISO 8601. */
    TIME,
    /** The id of a task. */
    TASK
  }

  /** A column, which shows one fact of each row. */
  public record Column(String field, String title, Type type) {
    private static Column read(JsonFields in) {
      String field = in.matching("field", Extension.NAME, "size-bytes");
      return new Column(field, in.text("title", field), in.choice("type", Type.TEXT));
    }
  }

  static Table read(JsonFields in) {
    Table table =
        new Table(
            in.matching("name", Extension.NAME, "machines"),
            in.text("title"),
            in.matching("item", Extension.NAME, "machine"),
            source(in),
            in.objects("columns", Column::read),
            in.text("empty", ""));
    Extension.require(!table.columns.isEmpty(), "field 'columns' is empty");
    return table;
  }

  private static Source source(JsonFields in) {
    if (in.has("tasks")) {
      Optional<Step> move =
          in.has("move")
              ? Optional.of(new JsonFields(in.object("move")).whole(is -> Step.read(is, Map.of())))
              : Optional.empty();
      Extension.require(
          move.stream().allMatch(step -> step.action() instanceof Step.Run),
          "field 'move' must be a step 'run'");
      return new Tasks(in.text("tasks"), in.text("progress", ""), move);
    }
    if (in.flag("volumes")) {
      return new Volumes();
    }
    String prefix = in.text("store", "");
    Extension.require(
        !prefix.isEmpty(),
        "a table needs 'store' with a prefix of keys, or 'tasks' with an operation");
    return new Store(prefix);
  }
}
