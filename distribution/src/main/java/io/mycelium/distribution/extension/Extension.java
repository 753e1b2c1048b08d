package io.mycelium.distribution.extension;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentId;
import io.mycelium.api.json.Json;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The commands, tables, residents and health checks that a component declares.
 *
 * @param json the text that it was read from
 * @param verb the first word of its commands: the component's name, unless the installation has
 *     another
 * @param install how to publish the component; empty if it does not say
 * @param timeoutSeconds the default of {@code --timeout}
 * @param preload whether a node loads the component before it becomes a sclerotium
 * @param linkInputs whether attempts get links to their stored inputs, which they never change
 * @param health the health checks, by the operation that they check
 */
public record Extension(
    ComponentId component,
    String json,
    String verb,
    String description,
    String install,
    long timeoutSeconds,
    List<Command> commands,
    List<Table> tables,
    List<Resident> residents,
    boolean preload,
    boolean linkInputs,
    Map<String, HealthCheck> health,
    List<Setting> settings) {
  /** The largest extension, without white space. */
  public static final int MAX_BYTES = 32 << 10;

  /** The kind of a task that runs an operation of any component. */
  public static final String USUAL_KIND = "run-component";

  static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,39}");

  private static final long USUAL_TIMEOUT_SECONDS = 300;
  private static final long MAX_TIMEOUT_SECONDS = 86_400;

  /**
   * Reads an extension.
   *
   * @throws IllegalArgumentException with the field that is wrong
   */
  public static Extension parse(ComponentId component, String json) {
    Extension read =
        new JsonFields(Json.object(json.getBytes(UTF_8)))
            .whole(
                in ->
                    new Extension(
                        component,
                        json,
                        in.text("verb", component.value()),
                        in.text(
                            "description", "Commands of the component %s.".formatted(component)),
                        in.text("install", ""),
                        in.has("timeout") ? in.number("timeout") : USUAL_TIMEOUT_SECONDS,
                        in.objectsIfAny("commands", Command::read),
                        in.objectsIfAny("tables", Table::read),
                        in.objectsIfAny("residents", Resident::read),
                        in.flag("preload"),
                        in.flag("linkInputs"),
                        HealthCheck.readAll(in),
                        in.objectsIfAny("settings", Setting::read)));
    read.check();
    BundledExtensions.checkPrivileges(read);
    return read;
  }

  /** The text without white space, as a manifest carries it. */
  public static String compact(String json) {
    byte[] compact = Json.bytes(Json.object(json.getBytes(UTF_8)));
    require(
        compact.length <= MAX_BYTES,
        "it has %d bytes without white space, and the limit is %d; declare fewer commands"
            .formatted(compact.length, MAX_BYTES));
    return new String(compact, UTF_8);
  }

  /** The table of this name. */
  public Optional<Table> table(String name) {
    return tables.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** The operations that it refers to. */
  public Set<String> operations() {
    Set<String> operations = new TreeSet<>();
    runs().forEach(run -> operations.add(run.operation()));
    taskSources().forEach(tasks -> operations.add(tasks.operation()));
    for (Resident resident : residents) {
      operations.add(resident.operation());
      operations.addAll(resident.neededBy());
    }
    operations.addAll(health.keySet());
    health.values().stream()
        .filter(check -> check.kind() == HealthCheck.Kind.OPERATION)
        .forEach(check -> operations.addAll(check.target()));
    return operations;
  }

  Stream<Step.Run> runs() {
    return actions()
        .map(action -> action instanceof Step.Start start ? start.task() : action)
        .map(action -> action instanceof Step.Submit submit ? submit.task() : action)
        .filter(Step.Run.class::isInstance)
        .map(Step.Run.class::cast);
  }

  Stream<Table.Tasks> taskSources() {
    return tables.stream()
        .map(Table::source)
        .filter(Table.Tasks.class::isInstance)
        .map(Table.Tasks.class::cast);
  }

  Stream<Step.Action> actions() {
    return Stream.concat(
            commands.stream().flatMap(command -> command.steps().stream()),
            taskSources().flatMap(tasks -> tasks.move().stream()))
        .map(Step::action);
  }

  private void check() {
    require(
        timeoutSeconds > 0 && timeoutSeconds <= MAX_TIMEOUT_SECONDS,
        "field 'timeout' is %d; give 1 to %d seconds"
            .formatted(timeoutSeconds, MAX_TIMEOUT_SECONDS));
    requireDistinct("command", commands, Command::name);
    requireDistinct("setting", settings, Setting::key);
    requireDistinct("table", tables, Table::name);
    requireDistinct("resident", residents, Resident::name);
    actions()
        .forEach(
            action -> {
              if (action instanceof Step.PrintTable print) {
                require(
                    table(print.table()).isPresent(),
                    "there is no table '%s'".formatted(print.table()));
              } else if (action instanceof Step.Find find) {
                requireTasks(find.table());
              } else if (action instanceof Step.Start start) {
                requireTasks(start.table());
              }
            });
  }

  private void requireTasks(String name) {
    require(
        table(name).filter(table -> table.source() instanceof Table.Tasks).isPresent(),
        "there is no table '%s' of tasks".formatted(name));
  }

  static <T> void requireDistinct(String kind, List<T> all, Function<T, String> name) {
    Set<String> seen = new HashSet<>();
    for (T each : all) {
      require(
          seen.add(name.apply(each)),
          "the %s '%s' is declared twice".formatted(kind, name.apply(each)));
    }
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
