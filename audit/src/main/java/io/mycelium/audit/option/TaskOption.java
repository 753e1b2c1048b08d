package io.mycelium.audit.option;

import io.mycelium.actors.event.Feature;
import io.mycelium.actors.task.body.Work;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One option of a task. It is completed while {@link TaskOptionTable} loads, and then constant. */
public final class TaskOption<T> {
  private final String name;
  private final OptionType<T> type;
  private final Stored<T> stored;
  private String flag = "";
  private String label = "";
  private String help = "";
  private String example = "";
  private String limit;
  private boolean fact;
  private @Nullable Feature feature;
  private Predicate<T> needsFeature = _ -> true;

  /** The field that stores an option. */
  @FunctionalInterface
  interface Stored<T> {
    /** The option's value; null, zero or an empty list if it is not set. */
    @Nullable T in(Work work);
  }

  TaskOption(String name, OptionType<T> type, Stored<T> stored) {
    this.name = name;
    this.type = type;
    this.stored = stored;
    this.limit = type.limit();
  }

  /** Gives the option a flag of its own besides {@code --option}, such as {@code --retries N}. */
  TaskOption<T> withFlag(String flag, String label) {
    this.flag = flag;
    this.label = label;
    return this;
  }

  /** Describes the option in the help and the manual, with a valid value. */
  TaskOption<T> withHelp(String help, String example) {
    this.help = help;
    this.example = example;
    return this;
  }

  /** Names a limit that its stored record checks, instead of its type. */
  TaskOption<T> withLimit(int most, String unit) {
    this.limit = most + " " + unit;
    return this;
  }

  /** Holds the option back while a node of the previous version can't read it. */
  TaskOption<T> withFeature(Feature feature) {
    this.feature = feature;
    return this;
  }

  /** The same for only some of its values. */
  TaskOption<T> withFeature(Feature feature, Predicate<T> values) {
    this.needsFeature = values;
    return withFeature(feature);
  }

  /** Shows the option among the facts of a task, under its name. */
  TaskOption<T> withFact() {
    this.fact = true;
    return this;
  }

  /** The option's key in a request and in a fleet file. */
  public String name() {
    return name;
  }

  public OptionType<T> type() {
    return type;
  }

  /**
   * The feature that every node needs to read this work's value of the option; empty if the
   * previous version reads it.
   */
  public Optional<Feature> feature(Work work) {
    return value(work).filter(needsFeature).map(_ -> feature);
  }

  /** The option's flag; empty if it has none. */
  public String flag() {
    return flag;
  }

  /** The placeholder for the value of its flag. */
  public String label() {
    return label;
  }

  public String help() {
    return help;
  }

  public String example() {
    return example;
  }

  public String limit() {
    return limit;
  }

  public boolean isFact() {
    return fact;
  }

  /** Whether its value consists of nodes, which people give by name. */
  public boolean namesNodes() {
    return type instanceof OptionType.OneNode || type instanceof OptionType.Nodes;
  }

  /** The option's value in a submission; refuses a wrong one. */
  public Optional<T> read(Map<String, String> options) {
    return Optional.ofNullable(options.get(name)).map(text -> type.parse(name, text));
  }

  /** The option's stored value as {@link #read} takes it; empty if it is not set. */
  public Optional<String> text(Work work) {
    return value(work).map(type::text);
  }

  /** The option's stored value in JSON; empty if it is not set, or is no fact. */
  Optional<Object> fact(Work work) {
    return fact ? value(work).map(type::fact) : Optional.empty();
  }

  private Optional<T> value(Work work) {
    return Optional.ofNullable(stored.in(work))
        .filter(value -> !(value instanceof Number number && number.longValue() == 0))
        .filter(value -> !(value instanceof List<?> items && items.isEmpty()));
  }
}
