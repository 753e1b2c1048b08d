package io.mycelium.distribution.extension;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** A command that a component declares: {@code mycelium COMPONENT NAME}. */
public record Command(String name, String description, List<Option> options, List<Step> steps) {
  /** The options of every declared command, which a component can't declare itself. */
  public static final Set<String> COMMON_OPTIONS =
      Set.of(
          "--context", "--data", "--help", "--node", "--output", "--timeout", "--url", "--version");

  /** The names that the steps put into the scope. */
  private static final Set<String> RESERVED_FIELDS =
      Set.of("result", "row", "opened", "timeout", "random");

  private static final Pattern OPTION =
      Pattern.compile("--[a-z][a-z0-9-]{0,39}|[A-Z][A-Z0-9_-]{0,39}");
  private static final Pattern LABEL = Pattern.compile("[A-Z][A-Z0-9_-]{0,39}");

  /** The types of options. */
  public enum Type {
    /** Any text. */
    TEXT,
    /** Any text; may be repeated, and the steps get a list. */
    TEXTS,
    /** A whole number. */
    NUMBER,
    /** An option without a value. */
    FLAG,
    /** The name of a node; the steps get its id. */
    NODE,
    /** A file; the steps get its text. */
    TEXT_FILE,
    /** A file for the steps {@code open} and {@code publish}. */
    FILE,
    /** A file that must not exist, for the step {@code download}. */
    NEW_FILE,
    /** Files and folders, for the tasks of steps with {@code files}; may be repeated. */
    INPUT_FILES,
    /** A folder for the step {@code fetch}. */
    OUTPUT_FOLDER,
    /** Folders for the step {@code publish}; may be repeated. */
    COMPONENT_FOLDERS
  }

  /**
   * An option, or a positional parameter if its name is in upper case.
   *
   * @param field its name in the scope and in the operation's input
   * @param label stands for its value in the help
   * @param absent the value if it is not given; empty for none
   */
  public record Option(
      String name,
      String field,
      Type type,
      String label,
      String description,
      boolean required,
      String absent) {
    /** Whether the option is a positional parameter. */
    public boolean isPositional() {
      return !name.startsWith("--");
    }

    private static Option read(JsonFields in) {
      String name = in.matching("name", OPTION, "--size or NAME");
      String bare = name.replaceFirst("^--", "");
      Option option =
          new Option(
              name,
              in.text("field", bare.toLowerCase(Locale.ROOT)),
              in.choice("type", Type.TEXT),
              in.has("label") ? in.matching("label", LABEL, "SIZE") : bare.toUpperCase(Locale.ROOT),
              in.text("description", ""),
              in.flag("required") || bare.equals(name),
              in.text("default", ""));
      Extension.require(
          !COMMON_OPTIONS.contains(name),
          "every command has the option %s already".formatted(name));
      Extension.require(
          !RESERVED_FIELDS.contains(option.field),
          "the field '%s' is reserved; give %s another 'field'".formatted(option.field, name));
      Extension.require(
          !(option.isPositional() && option.type == Type.FLAG), "a flag's name begins with --");
      // Only the user names the files that a command reads or writes.
      Extension.require(
          option.absent.isEmpty()
              || option.type == Type.TEXT
              || (option.type == Type.NUMBER && option.absent.matches("-?[0-9]{1,18}")),
          "only a string or a whole number can be the default of %s".formatted(name));
      return option;
    }
  }

  static Command read(JsonFields in) {
    String name = in.matching("name", Extension.NAME, "create");
    String description = in.text("description");
    List<Option> options = in.objectsIfAny("options", Option::read);
    Extension.requireDistinct("option", options, Option::name);
    Extension.requireDistinct("field", options, Option::field);
    Map<String, String> input = new LinkedHashMap<>();
    options.forEach(option -> input.put(option.field(), "{" + option.field() + "}"));
    List<Step> steps = new ArrayList<>();
    if (in.has("run")) {
      steps.add(new Step("", Step.Run.read(in, in.text("run"), input), ""));
    }
    if (in.has("print")) {
      var print =
          new Step.Print(in.text("print"), in.text("item", ""), List.of("result"), Map.of());
      steps.add(new Step("", print, ""));
    } else if (in.has("table")) {
      steps.add(new Step("", new Step.PrintTable(in.text("table"), "{all}"), ""));
    } else {
      steps.addAll(in.objectsIfAny("steps", each -> Step.read(each, input)));
    }
    Extension.require(!steps.isEmpty(), "a command needs 'run', 'table' or 'steps'");
    Command command = new Command(name, description, options, List.copyOf(steps));
    steps.forEach(command::checkOption);
    return command;
  }

  private void checkOption(Step step) {
    if (step.action() instanceof Step.Open open) {
      requireOption(open.option(), Type.FILE);
    } else if (step.action() instanceof Step.Download download) {
      requireOption(download.option(), Type.NEW_FILE);
    } else if (step.action() instanceof Step.Fetch fetch) {
      requireOption(fetch.option(), Type.OUTPUT_FOLDER);
    } else if (step.action() instanceof Step.Publish publish) {
      requireOption(publish.option(), Type.COMPONENT_FOLDERS);
      requireOption(publish.key(), Type.FILE);
    } else if (step.action() instanceof Step.Node node) {
      requireOption(node.option(), Type.TEXT);
    }
  }

  private void requireOption(String field, Type type) {
    Extension.require(
        options.stream().anyMatch(each -> each.field().equals(field) && each.type() == type),
        "no option has the field '%s' and the type %s".formatted(field, JsonFields.spelled(type)));
  }
}
