package io.mycelium.cli.task;

import io.mycelium.actors.capability.Labels;
import io.mycelium.api.TaskId;
import io.mycelium.audit.option.OptionType;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.base.DistinctKeys;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.api.Times;
import io.mycelium.fleet.operator.Durations;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The flags of a new task's options, as {@link TaskOptionTable} declares them. */
public final class TaskOptions {
  private final Map<TaskOption<?>, OptionSpec> flags = new LinkedHashMap<>();

  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--option",
      preprocessor = DistinctKeys.class,
      paramLabel = "KEY=VALUE",
      description = "Any option of a task, for example zone=east or on-cut-off=10min.")
  private Map<String, String> options = new HashMap<>();

  @Spec(Spec.Target.MIXEE)
  void addFlags(CommandSpec command) {
    spec = command;
    for (TaskOption<?> option : TaskOptionTable.all()) {
      if (!option.flag().isEmpty()) {
        flags.put(option, flag(option));
      }
    }
    flags.values().forEach(command::addOption);
  }

  private OptionSpec flag(TaskOption<?> option) {
    OptionSpec.Builder flag =
        OptionSpec.builder(option.flag())
            .paramLabel(option.label())
            .description(option.help())
            .userObject(this);
    if (option.type() instanceof OptionType.Flag) {
      return flag.type(Boolean.class).arity("0").build();
    }
    return option.type() instanceof OptionType.Items
        ? flag.type(List.class).auxiliaryTypes(String.class).splitRegex(",").build()
        : flag.type(String.class).build();
  }

  /** The task with these options. The fleet is asked only for the names of nodes. */
  public TaskSubmission apply(TaskSubmission task, FleetOptions fleet) {
    return apply(task, fleet::nodeId, Clock.system(ZoneId.systemDefault()));
  }

  TaskSubmission apply(TaskSubmission plain, UnaryOperator<String> nodeId, Clock clock) {
    try {
      Map<String, String> all = new HashMap<>(plain.options());
      all.putAll(options);
      flags.forEach(
          (option, flag) ->
              value(option, typed(flag), all, nodeId, clock)
                  .ifPresent(text -> all.put(option.name(), text)));
      var _ = TaskOptionTable.scheduling(all);
      TaskSubmission task = plain;
      for (Map.Entry<String, String> option : all.entrySet()) {
        task = task.withOption(option.getKey(), option.getValue());
      }
      return task;
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  private static List<String> typed(OptionSpec flag) {
    return switch (flag.<@Nullable Object>getValue()) {
      case null -> List.of();
      case List<?> items -> items.stream().map(String::valueOf).toList();
      case Object one -> List.of(one.toString());
    };
  }

  /** The text to send for the values of a flag and those of {@code --option}; empty to keep it. */
  private Optional<String> value(
      TaskOption<?> option,
      List<String> typed,
      Map<String, String> named,
      UnaryOperator<String> nodeId,
      Clock clock) {
    Stream<String> other = Stream.ofNullable(named.get(option.name()));
    Stream<String> items =
        Stream.concat(TaskSubmission.items(named, option.name()).stream(), typed.stream());
    Stream<String> values =
        switch (option.type()) {
          case OptionType.OneNode _ ->
              same(option, Stream.concat(other, typed.stream()).map(nodeId));
          case OptionType.Nodes _ -> items.map(nodeId);
          case OptionType.Names _ -> items;
          case OptionType.Tasks _ ->
              Stream.concat(
                  other.filter(text -> !text.isEmpty()),
                  typed.stream().map(TaskId::new).map(TaskId::value));
          case OptionType<?> _ when !typed.isEmpty() && named.containsKey(option.name()) ->
              throw new IllegalArgumentException(
                  "give either %s or --option %s=".formatted(option.flag(), option.name()));
          case OptionType.NodeLabels _ -> Labels.checked(typed).stream();
          case OptionType.Period _ -> typed.stream().map(Durations::parse).map(Durations::typed);
          case OptionType.Time _ ->
              typed.stream().map(text -> time(option.flag(), text, clock).toString());
          default -> typed.stream();
        };
    return values.reduce((first, next) -> first + "," + next);
  }

  private static Stream<String> same(TaskOption<?> option, Stream<String> nodes) {
    List<String> distinct = nodes.distinct().toList();
    if (distinct.size() > 1) {
      throw new IllegalArgumentException(
          "%s and --option %s= name different nodes".formatted(option.flag(), option.name()));
    }
    return distinct.stream();
  }

  private Instant time(String flag, String text, Clock clock) {
    Instant now = Instant.ofEpochMilli(clock.millis());
    Instant time;
    try {
      time = Times.parse(text, now, clock.getZone());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          flag
              + ": "
              + String.valueOf(e.getMessage()).replace(Times.FORMS, OptionType.Time.FLAG_FORMS),
          e);
    }
    if (text.strip().matches("(?i)(\\d+[a-z]+)+")) {
      throw new IllegalArgumentException(
          "%s %s would be in the past; write +%s for that long from now"
              .formatted(flag, text, text.strip()));
    }
    if (time.isBefore(now) && text.strip().matches("\\d{1,2}:.*")) {
      throw new IllegalArgumentException(
          "%s %s has passed today; for tomorrow, give %s %s"
              .formatted(
                  flag, text, flag, time.atZone(clock.getZone()).plusDays(1).toLocalDateTime()));
    }
    if (text.startsWith("+") && spec.commandLine().getParseResult().hasMatchedOption("--id")) {
      spec.commandLine()
          .getErr()
          .printf("To repeat this submission with the same id, give %s %s%n", flag, time)
          .flush();
    }
    if (time.isBefore(now)) {
      spec.commandLine()
          .getErr()
          .printf("%s %s has passed, and causes no wait.%n", flag, time)
          .flush();
    }
    return time;
  }
}
