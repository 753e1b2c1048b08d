package io.mycelium.distribution.extension;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One step of a declared command. Texts are templates of a {@link Scope}.
 *
 * @param when the condition under which the step runs; empty for always
 * @param hint appended to the message if the step fails
 */
public record Step(String when, Action action, String hint) {
  private static final Pattern ROUTE = Pattern.compile("(/[\\w{}-][\\w.{}-]{0,200}){1,16}");

  /** The kinds of steps. In JSON, a step has one field with the name of its kind. */
  public sealed interface Action {}

  /**
   * Runs an operation of the component as a task, and waits for its result.
   *
   * <p>A task with options that no node can take is cancelled after 3 s. A late task goes on,
   * unless its input names the timeout: then it gets 2 minutes more, and is cancelled.
   *
   * @param kind the kind of the task
   * @param options the task's options, such as {@code node} and {@code requires}
   * @param as the name of the result in the scope
   * @param paged whether to repeat it with {@code after} while the result has {@code more}
   * @param files whether the task gets the files of the options of the type {@code input-files}
   */
  public record Run(
      String operation,
      String kind,
      Map<String, String> input,
      Map<String, String> options,
      String as,
      boolean paged,
      boolean files)
      implements Action {
    static Run read(JsonFields fields, String operation, Map<String, String> usualInput) {
      return new Run(
          operation,
          fields.text("kind", Extension.USUAL_KIND),
          fields.has("input") ? fields.texts("input") : usualInput,
          fields.has("options") ? fields.texts("options") : Map.of(),
          fields.text("as", "result"),
          fields.flag("paged"),
          fields.flag("files"));
    }
  }

  /**
   * Submits an operation of the component as a task, and sets {@code task} to its id.
   *
   * @param id the task's id, with which a repeated command finds it; empty for a new one
   */
  public record Submit(Run task, String id) implements Action {}

  /**
   * Publishes the folders that an option names, as {@code mycelium publish} does. A later step
   * {@code progress} fails if its task has run other releases of these components instead.
   *
   * @param key the option with the publisher's key
   */
  public record Publish(String option, String key) implements Action {}

  /**
   * Shows the progress of one of the component's tasks and of its steps, until it ends or the time
   * is over. Sets {@code result} and {@code task}, or fails with the task.
   */
  public record Progress(String task) implements Action {}

  /**
   * Waits up to 10 s until one of the component's tasks has steps or has succeeded, and sets {@code
   * started} to whether it has. Fails with a task that has failed without steps.
   */
  public record Started(String task) implements Action {}

  /**
   * Fetches the outputs of the task of the last step {@code progress} into the folder that an
   * option names, if the user has given it. Only the user's flags {@code --overwrite} and {@code
   * --prune} replace and delete files.
   */
  public record Fetch(String option) implements Action {}

  /** Submits the task of a new row of a table of tasks, and sets {@code row}. */
  public record Start(String table, String name, Run task) implements Action {}

  /** Sets {@code row} to the row of this name whose task has not ended, or fails. */
  public record Find(String table, String name) implements Action {}

  /** Reads {@code row} again until the condition holds, its task ends, or the time is over. */
  public record Await(String condition) implements Action {}

  /** Cancels the task of {@code row}. */
  public record Cancel() implements Action {}

  /** Replaces the name of a node in an option by the node's id. */
  public record Node(String option) implements Action {}

  /**
   * Sets {@code opened} to the {@code size} and the {@code head} of the file that an option names.
   *
   * @param trailer a last block that begins with this text is not content; empty for none
   */
  public record Open(String option, String trailer) implements Action {}

  /**
   * Sends the opened file to a route of the component on a node, and sets {@code result}.
   *
   * <p>It posts parts of 4 MiB, each with the parameter {@code offset}, and skips parts of zeroes.
   * The answer to an empty last part is the result.
   */
  public record Upload(String route, String node, Map<String, String> query) implements Action {}

  /**
   * Saves a stream of blocks from a route of the component in the file that an option names.
   *
   * <p>The first 40 bytes are skipped. Each block has an offset (8 bytes, big-endian), a length (4
   * bytes), 4 unused bytes, and its data. A negative offset ends the stream.
   */
  public record Download(String route, String node, String option, String size) implements Action {}

  /** Ends the command with exit code 1. */
  public record Fail(String message) implements Action {}

  /**
   * Ends the command with a sentence, or in JSON and YAML with a resource.
   *
   * @param item the fact that repeats the resource's name; empty for none
   * @param of the objects of the scope whose fields are the facts
   * @param facts further facts
   */
  public record Print(String sentence, String item, List<String> of, Map<String, String> facts)
      implements Action {}

  /**
   * Ends the command with a line for each item of the steps of one of the component's tasks.
   *
   * @param step only the items of this step; empty for all
   * @param state only the items in this state; empty for all
   */
  public record PrintStepItems(String task, String step, String state) implements Action {}

  /** Ends the command with the result's list "items", as a table. */
  public record PrintItems(String item, List<String> columns) implements Action {}

  /**
   * Ends the command with a declared table.
   *
   * @param all the condition under which rows of ended tasks are included
   */
  public record PrintTable(String table, String all) implements Action {}

  static Step read(JsonFields fields, Map<String, String> usualInput) {
    return new Step(
        Scope.checked(fields.text("when", "")),
        action(fields, usualInput),
        fields.text("hint", ""));
  }

  private static Action action(JsonFields in, Map<String, String> usualInput) {
    if (in.has("start")) {
      return new Start(in.text("start"), in.text("name"), Run.read(in, in.text("run"), usualInput));
    } else if (in.has("run")) {
      return Run.read(in, in.text("run"), usualInput);
    } else if (in.has("submit")) {
      return new Submit(Run.read(in, in.text("submit"), usualInput), in.text("id", ""));
    } else if (in.has("publish")) {
      return new Publish(in.text("publish"), in.text("key"));
    } else if (in.has("items")) {
      return new PrintStepItems(in.text("items"), in.text("step", ""), in.text("state", ""));
    } else if (in.has("progress")) {
      return new Progress(in.text("progress"));
    } else if (in.has("started")) {
      return new Started(in.text("started"));
    } else if (in.has("fetch")) {
      return new Fetch(in.text("fetch"));
    } else if (in.has("find")) {
      return new Find(in.text("find"), in.text("name"));
    } else if (in.has("await")) {
      return new Await(Scope.checked(in.text("await")));
    } else if (in.flag("cancel")) {
      return new Cancel();
    } else if (in.has("open")) {
      return new Open(in.text("open"), in.text("trailer", ""));
    } else if (in.has("upload")) {
      return new Upload(
          route(in, "upload"), in.text("node"), in.has("query") ? in.texts("query") : Map.of());
    } else if (in.has("download")) {
      return new Download(route(in, "download"), in.text("node"), in.text("to"), in.text("size"));
    } else if (in.has("node")) {
      return new Node(in.text("node"));
    } else if (in.has("fail")) {
      return new Fail(in.text("fail"));
    } else if (in.has("print")) {
      return new Print(
          in.text("print"),
          in.text("item", ""),
          in.has("of") ? in.list("of") : List.of("result"),
          in.has("facts") ? in.texts("facts") : Map.of());
    } else if (in.has("columns")) {
      List<String> columns = in.list("columns");
      Extension.require(!columns.isEmpty(), "field 'columns' is empty");
      return new PrintItems(in.text("item", ""), columns);
    }
    Extension.require(
        in.has("table"),
        "a step has one of the fields run, submit, started, progress, fetch, start, find, await, cancel, node,"
            + " open, upload, download, publish, fail, print, items, columns and table");
    return new PrintTable(in.text("table"), Scope.checked(in.text("all", "{all}")));
  }

  private static String route(JsonFields fields, String name) {
    return fields.matching(name, ROUTE, "/files/{name}");
  }
}
