package io.mycelium.cli.exec;

import io.mycelium.audit.option.TaskOptionTable;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.SecurityApi;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs one command on the fleet, or one for each item, as if it ran here. */
@Command(
    name = "exec",
    description = "Runs a command on the fleet, with its files at the same paths as here.",
    exitCodeOnInvalidInput = Execution.NOT_RUN,
    exitCodeOnExecutionException = Execution.NOT_RUN,
    footer =
        "%nThe exit status is the command's own, or 255 for any other failure. Ctrl-C cancels.")
public final class ExecCommand extends FleetCommand {
  private static final int MAX_PARALLEL = 256;
  private static final Duration NO_LIMIT = Duration.ofDays(36_500);

  @Mixin private final CommandOptions options = new CommandOptions();

  @Option(
      names = "--id",
      description =
          "The task's id; the same command then continues the same task (default: a new id).")
  private @Nullable String id;

  @Option(
      names = "--each",
      paramLabel = "GLOB",
      description =
          "Runs the command for each matching file, which is an input and replaces {}. Quote the glob.")
  private @Nullable String glob;

  @Option(
      names = "--each-line",
      paramLabel = "FILE",
      description =
          "Runs the command for each line that is not blank, which replaces {}; - reads standard input.")
  private @Nullable Path list;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "The most items that are submitted at a time (default: ${DEFAULT-VALUE}).")
  private int parallel = 64;

  @Option(
      names = "--buffer",
      description =
          "Prints standard output only at the end, so that it is that of the last attempt alone.")
  private boolean buffer;

  @Parameters(
      paramLabel = "COMMAND",
      arity = "1..*",
      description = "The program and its arguments.")
  private List<String> words = new ArrayList<>();

  @Override
  public Integer call() {
    boolean hasItems = glob != null || list != null;
    checkUsage(hasItems);
    String name = id == null ? CommandOptions.newId() : id;
    TaskSubmission template = options.task(name, fleet);
    boolean reuses = template.options().containsKey(TaskOptionTable.REUSE.name());
    // A file can't take back the lines of an attempt that has failed.
    boolean retriesIntoFile =
        template.options().containsKey("retries") && LivePrint.redirected(this).isPresent();
    boolean isLive = !(buffer || hasItems || reuses || retriesIntoFile);
    List<Execution> all = hasItems ? forItems(template) : List.of(single(template, isLive));

    Connection connection = new Connection(this, NO_LIMIT);
    // A fleet that is away from the start is reported, and not awaited.
    var _ = ask(SecurityApi.GET_PRINCIPAL.at());
    Set<Path> files = new LinkedHashSet<>();
    all.forEach(each -> files.addAll(each.inputs().files().values()));
    OpenCommands open = new OpenCommands(connection);
    var session = new Execution.Session(this, connection, open, connection.upload(files), isLive);
    try (CallRecord record = new CallRecord(InstantSource.system())) {
      // The changes of a shared folder are not part of the work.
      boolean isRecorded = hasItems && !reuses && !options.shared;
      String call = isRecorded ? record.claim(work(all, session), name, id == null) : name;
      if (!call.equals(name)) {
        note("mycelium: continuing the unfinished call " + call);
      }
      String howToReturn =
          "to return to it, repeat the command" + (reuses ? "" : " with --id " + call);
      try (ExitHook _ = ExitHook.of(() -> open.stop(howToReturn, record::forget))) {
        int status =
            hasItems
                ? runAll(all, call, session, howToReturn)
                : run(all.getFirst(), session, howToReturn);
        if (!open.isStopped()) {
          record.forget();
        }
        return status;
      }
    }
  }

  /** Equal for calls with the same commands, options and contents of inputs. */
  private static Digest work(List<Execution> all, Execution.Session session) {
    MessageDigest digest = Digest.sha256();
    for (Execution each : all) {
      TaskSubmission task = each.task();
      List<Object> parts =
          List.of(
              task.component(),
              new TreeMap<>(task.options()),
              task.input(),
              each.inputs().named(session.stored()));
      digest.update(Json.write(parts).getBytes(StandardCharsets.UTF_8));
    }
    return Digest.ofRaw(digest.digest());
  }

  private void checkUsage(boolean hasItems) {
    if (glob != null && list != null) {
      throw usage("give only one of --each and --each-line");
    }
    if (hasItems && words.stream().noneMatch(Items::isMarked)) {
      throw usage("with --each or --each-line, write {} for the item in the command");
    }
    if (parallel < 1 || parallel > MAX_PARALLEL) {
      throw usage("--parallel is %d; give 1 to %d".formatted(parallel, MAX_PARALLEL));
    }
    if (id != null && line().getParseResult().hasMatchedOption(TaskOptionTable.REUSE.flag())) {
      throw usage("a task with --reuse is named after its work; leave out --id");
    }
    if (output.isForPrograms()) {
      throw usage(
          "exec prints the command's own output; leave out --output, or did you mean --out?");
    }
  }

  private Execution single(TaskSubmission template, boolean isLive) {
    Invocation invocation = options.invocation(words, options.outputs, options.logs);
    Inputs inputs = new Inputs().and(Inputs.of(options.inputs, options.places()));
    byte[] input = invocation.input(inputs.emptyFolders(), isLive);
    return new Execution(
        "", invocation, inputs, CommandOptions.with(template, template.id().value(), input));
  }

  /** Checks all items before the first one runs. */
  private List<Execution> forItems(TaskSubmission template) {
    Places places = options.places();
    Map<Boolean, List<String>> marked =
        options.inputs.stream().collect(Collectors.partitioningBy(Items::isMarked));
    Inputs common = Inputs.of(marked.getOrDefault(false, List.of()), places);
    Map<Path, String> writers = new HashMap<>();
    List<Execution> all = new ArrayList<>();
    for (String item :
        glob != null ? Items.files(glob, places) : Items.lines(Objects.requireNonNull(list))) {
      Invocation invocation =
          options.invocation(
              Items.filled(words, item),
              Items.filled(options.outputs, item),
              Items.filled(options.logs, item));
      for (Path path :
          invocation.returned(true).stream().map(OutputPattern::path).distinct().toList()) {
        String other = writers.put(path, item);
        if (other != null) {
          throw new RefusedException(
              "the items '%s' and '%s' would both write %s; give each its own output with {}"
                  .formatted(other, item, path));
        }
      }
      List<String> own = new ArrayList<>(Items.filled(marked.getOrDefault(true, List.of()), item));
      if (glob != null && !options.shared) {
        own.add(item);
      }
      Inputs inputs = common.and(Inputs.of(own, places));
      byte[] input = invocation.input(inputs.emptyFolders(), false);
      all.add(
          new Execution(
              item,
              invocation,
              inputs,
              CommandOptions.with(template, template.id() + "-" + (all.size() + 1), input)));
    }
    return all;
  }

  private int run(Execution execution, Execution.Session session, String howToReturn) {
    try {
      return execution.run(session);
    } catch (RefusedException e) {
      String advice = session.open().hasSubmitted() ? "\n" + howToReturn : "";
      note("mycelium: " + TerminalText.block(OperatorWords.of(e) + advice, 2));
      return Execution.NOT_RUN;
    }
  }

  /** Runs all items, also after a failure, and returns the highest status. */
  private int runAll(
      List<Execution> all, String call, Execution.Session session, String howToReturn) {
    List<CompletableFuture<Integer>> statuses;
    try (ExecutorService threads = Executors.newFixedThreadPool(parallel)) {
      statuses =
          IntStream.range(0, all.size())
              .mapToObj(at -> all.get(at).named(call + "-" + (at + 1)))
              .map(
                  each ->
                      CompletableFuture.supplyAsync(() -> run(each, session, howToReturn), threads))
              .toList();
    }
    int highest = 0;
    for (int at = 0; at < all.size(); at++) {
      int status = statuses.get(at).join();
      if (status != 0) {
        note("mycelium: status %d for %s".formatted(status, TerminalText.line(all.get(at).item())));
      }
      highest = Math.max(highest, status);
    }
    return highest;
  }
}
