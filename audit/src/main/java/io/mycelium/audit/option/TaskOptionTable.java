package io.mycelium.audit.option;

import io.mycelium.actors.capability.Labels;
import io.mycelium.actors.event.Feature;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.task.LostAfter;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.actors.task.body.Work.OnCutOff;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.option.OptionType.AnyPeriod;
import io.mycelium.audit.option.OptionType.ByteCount;
import io.mycelium.audit.option.OptionType.Flag;
import io.mycelium.audit.option.OptionType.Job;
import io.mycelium.audit.option.OptionType.Names;
import io.mycelium.audit.option.OptionType.NodeLabels;
import io.mycelium.audit.option.OptionType.Nodes;
import io.mycelium.audit.option.OptionType.OneNode;
import io.mycelium.audit.option.OptionType.PeriodWithin;
import io.mycelium.audit.option.OptionType.Processors;
import io.mycelium.audit.option.OptionType.Tasks;
import io.mycelium.audit.option.OptionType.Text;
import io.mycelium.audit.option.OptionType.Time;
import io.mycelium.audit.option.OptionType.WholeNumber;
import io.mycelium.fleet.api.ApiRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Declares the options of a task, and translates between their texts and the stored work. */
public final class TaskOptionTable {
  private static final List<TaskOption<?>> ALL = new ArrayList<>();

  static final TaskOption<NodeId> NODE =
      option("node", new OneNode(), work -> work.requirements().node())
          .withFlag("--on", "NODE")
          .withHelp("The node that must run the task.", "node-1");

  static final TaskOption<String> ZONE =
      option("zone", new Text(), work -> work.requirements().zone())
          .withHelp("The zone that must run the task.", "east");

  static final TaskOption<List<NodeId>> NOT_ON =
      option("not-on", new Nodes(), work -> work.requirements().notOn())
          .withFlag("--not-on", "NODE")
          .withHelp("Nodes that must not run the task.", "node-2")
          .withLimit(Work.Requirements.MAX_NOT_ON, "nodes");

  static final TaskOption<List<String>> REQUIRES =
      option("requires", new Names(), work -> work.requirements().capabilities())
          .withFlag("--requires", "CAPABILITY")
          .withHelp("Capabilities that the node must have; 'describe node' lists them.", "sandbox");

  static final TaskOption<Long> FREE_MEMORY =
      option("memory-bytes", new ByteCount(), work -> work.requirements().memoryBytes())
          .withHelp("The free heap to have beyond what a Java component declares.", "1000000");

  static final TaskOption<Duration> TIME_LIMIT =
      option(
              "time-limit",
              new AnyPeriod(),
              work -> work.timeLimit().equals(Work.MAX_TIME_LIMIT) ? null : work.timeLimit())
          .withFlag("--time-limit", "DURATION")
          .withHelp(
              "Fails an attempt that runs longer, such as 30s or 2h (default: no limit).", "2h")
          .withLimit((int) Work.MAX_TIME_LIMIT.toDays(), "days");

  static final TaskOption<Duration> ON_CUT_OFF =
      option(
              "on-cut-off",
              new AnyPeriod(),
              work -> work.onCutOff() instanceof OnCutOff.Continue(var ttl) ? ttl : null)
          .withHelp("How long an attempt continues when its node is cut off.", "10min");

  /** Only a resident takes this option. */
  public static final TaskOption<Duration> OFFLINE =
      option(
              "offline",
              new PeriodWithin(Duration.ofSeconds(30), Duration.ofDays(365)),
              work -> work.onCutOff() instanceof OnCutOff.Offline(var limit) ? limit : null)
          .withHelp("How long a worker runs the task without a link.", "12h");

  static final TaskOption<Integer> RETRIES =
      option("retries", new WholeNumber(0, 100), work -> work.options().retries())
          .withFlag("--retries", "N")
          .withHelp("Repeats a failed operation up to N times, after 1 s, 2 s, 4 s and so on.", "2")
          .withFact();

  static final TaskOption<Integer> PRIORITY =
      option(
              "priority",
              new WholeNumber(-Scheduling.MAX_PRIORITY, Scheduling.MAX_PRIORITY),
              work -> work.options().priority())
          .withFlag("--priority", "N")
          .withHelp(
              "From -100 to 100; among waiting tasks, higher ones start first (default: 0).", "5")
          .withFact();

  public static final TaskOption<Instant> AT =
      option("at", new Time(), work -> work.options().at())
          .withFlag("--at", "TIME")
          .withHelp("The earliest start: " + Time.FLAG_FORMS + ".", "2027-01-01T03:00:00Z")
          .withFact();

  static final TaskOption<List<TaskId>> AFTER =
      option("after", new Tasks(), work -> work.options().after())
          .withFlag("--after", "TASK")
          .withHelp(
              "Tasks that must succeed first. Their output files become inputs; those of several tasks are named TASK/FILE.",
              "first,second")
          .withLimit(Scheduling.MAX_AFTER, "tasks")
          .withFact();

  static final TaskOption<Integer> CPUS =
      option("cpus", new Processors(), work -> work.options().milliCpus())
          .withFlag("--cpus", "N")
          .withHelp("The processors to reserve on the node, such as 2 or 0.5.", "0.5")
          .withFact();

  static final TaskOption<Long> MEMORY =
      option("memory", new OptionType.Memory(), work -> work.options().memoryBytes())
          .withFeature(Feature.TASK_MEMORY)
          .withFlag("--memory", "SIZE")
          .withHelp(
              "The memory of a program, such as 512M or 8G: reserved on the node, and the limit of each attempt.",
              "512MiB")
          .withFact();

  static final TaskOption<List<String>> WHERE =
      option("where", new NodeLabels(), work -> work.options().where())
          .withFlag("--where", "KEY=VALUE")
          .withHelp("Labels that the node must have; 'describe node' lists them.", "disk=ssd")
          .withLimit(Labels.MAX_LABELS, "labels")
          .withFact();

  static final TaskOption<Integer> BATCH =
      option("batch", new WholeNumber(1, Scheduling.MAX_BATCH), work -> work.options().batchSize())
          .withFeature(Feature.ITEM_GROUPS, size -> size == 1)
          .withFlag("--batch", "N")
          .withHelp(
              "How many short items of a job are dispatched together (default: 64). With 1, each item gets a sandbox of its own.",
              "100")
          .withFact();

  public static final TaskOption<String> AFTER_JOB =
      option("after-job", new Job(), work -> work.options().afterJob())
          .withFlag("--after-job", "JOB")
          .withHelp(
              "A job that must succeed first. The outputs of its items become inputs, named ITEM/FILE.",
              "parts")
          .withFact();

  public static final TaskOption<Boolean> REUSE =
      option("reuse", new Flag(), work -> work.options().reuse())
          .withFlag("--reuse", "")
          .withHelp(
              "Takes the result of an earlier task with equal release, operation, arguments, settings and input files.",
              "true");

  static final TaskOption<Duration> LOST_AFTER =
      option(
              "lost-after",
              new PeriodWithin(Duration.ZERO, LostAfter.MAX),
              work -> work.options().lostAfter())
          .withFlag("--lost-after", "DURATION")
          .withHelp(
              "How long the fleet waits for a paused program whose node is lost; with 0s the program ends with its node.",
              "30min")
          .withFact();

  static final TaskOption<Boolean> ALLOW_KILLED =
      option("allow-killed", new Flag(), work -> work.options().allowKilled())
          .withFeature(Feature.ALLOWED_KILLS)
          .withFlag("--allow-killed", "")
          .withHelp(
              "Accepts the result of a program whose leftover processes, such as a server, had to be killed.",
              "true");

  private record Facts(Map<String, Object> fields) implements ApiRecord {}

  private TaskOptionTable() {}

  private static <T> TaskOption<T> option(
      String name, OptionType<T> type, TaskOption.Stored<T> stored) {
    TaskOption<T> option = new TaskOption<>(name, type, stored);
    ALL.add(option);
    return option;
  }

  /** The options in the order of their declarations. */
  public static List<TaskOption<?>> all() {
    return Collections.unmodifiableList(ALL);
  }

  /** Reads the options that {@link Scheduling} stores, and refuses wrong values of these only. */
  public static Scheduling scheduling(Map<String, String> options) {
    return new Scheduling(
        RETRIES.read(options).orElse(0),
        PRIORITY.read(options).orElse(0),
        AT.read(options).orElse(null),
        AFTER.read(options).orElse(List.of()),
        CPUS.read(options).orElse(0),
        WHERE.read(options).orElse(List.of()),
        BATCH.read(options).filter(items -> items > 1).orElse(null),
        AFTER_JOB.read(options).orElse(null),
        REUSE.read(options).filter(on -> on).orElse(null),
        LOST_AFTER.read(options).orElse(null),
        null,
        ALLOW_KILLED.read(options).filter(on -> on).orElse(null),
        BATCH.read(options).filter(items -> items == 1).orElse(null),
        MEMORY.read(options).orElse(null));
  }

  /** The work with these options; refuses wrong values, and ignores unknown names. */
  public static Work work(
      String operation, byte[] input, List<TaskFile> files, Map<String, String> options) {
    return new Work(
        operation,
        input,
        new Work.Requirements(
            FREE_MEMORY.read(options).orElse(0L),
            ZONE.read(options).orElse(null),
            NODE.read(options).orElse(null),
            NOT_ON.read(options).orElse(List.of()),
            REQUIRES.read(options).orElse(List.of())),
        onCutOff(options),
        TIME_LIMIT.read(options).orElse(Work.MAX_TIME_LIMIT),
        files,
        scheduling(options));
  }

  private static OnCutOff onCutOff(Map<String, String> options) {
    return options.getOrDefault(ON_CUT_OFF.name(), "stop").equals("stop")
        ? OFFLINE.read(options).<OnCutOff>map(OnCutOff.Offline::new).orElseGet(OnCutOff.Stop::new)
        : new OnCutOff.Continue(ON_CUT_OFF.read(options).orElseThrow());
  }

  /** The options that make this work, sorted, and without those that have their defaults. */
  public static Map<String, String> texts(Work work) {
    Map<String, String> texts = new TreeMap<>();
    ALL.forEach(option -> option.text(work).ifPresent(text -> texts.put(option.name(), text)));
    return texts;
  }

  /** The facts of the options that are set. */
  public static ApiRecord facts(Work work) {
    Map<String, Object> facts = new LinkedHashMap<>();
    ALL.forEach(option -> option.fact(work).ifPresent(fact -> facts.put(option.name(), fact)));
    return new Facts(facts);
  }
}
