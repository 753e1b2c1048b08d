package io.mycelium.cli.task;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.TaskId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.TaskSubmission;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.JobClient;
import io.mycelium.fleet.client.Task;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.JobsApi.JobBody;
import io.mycelium.fleet.routes.JobsApi.JobFacts;
import io.mycelium.fleet.routes.JobsApi.TaskTemplate;
import io.mycelium.runtime.exec.TerminalLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs one operation of a component and prints its result. */
@Command(
    name = "run",
    description = "Runs an operation of a component, waits, and prints the result.",
    footer = "%n'mycelium describe component NAME' lists the operations and their inputs.",
    mixinStandardHelpOptions = true)
public final class RunCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Mixin private final FileOptions files = new FileOptions();
  @Mixin private final TaskOptions scheduling = new TaskOptions();

  @Mixin private final EachOptions each = new EachOptions();

  @Option(
      names = "--job",
      paramLabel = "NAME",
      description =
          "The job's name; the same command then continues the same job (default: a new name).")
  private @Nullable String job;

  @Option(names = "--detach", description = "Submits the job, and does not wait for it.")
  private boolean detach;

  @Parameters(index = "0", paramLabel = "COMPONENT")
  private String component = "";

  @Parameters(index = "1", paramLabel = "OPERATION")
  private String operation = "";

  @Parameters(
      index = "2..*",
      paramLabel = "KEY=VALUE",
      description = "A field of the input; KEY:=JSON gives its value as JSON.")
  private List<String> fields = new ArrayList<>();

  @Option(names = "--versions", description = "The range of acceptable versions.")
  private String versions = "*";

  @Option(names = "--on", paramLabel = "NODE", description = "The node that must run the task.")
  private @Nullable String on;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "How long to wait; the task goes on afterwards (default: ${DEFAULT-VALUE}; for a job, no limit).",
      converter = SecondsConverter.class,
      defaultValue = "300")
  private Duration limit = Duration.ZERO;

  @Override
  public Integer call() throws InterruptedException {
    if (each.isJob()) {
      return runJob();
    }
    if (job != null || detach) {
      throw new ParameterException(
          spec.commandLine(),
          "--job and --detach need --each or --each-line; for one task, use 'task submit'");
    }
    ApiClient client = fleet.client();
    TaskSubmission task = files.upload(client, task(inputs(client).apply(fields)));
    JsonNode ended = new TaskWaiting(limit, spec).run(client, task, spec.commandLine().getErr());
    boolean succeeded = Names.fact(ended, "state").equals("succeeded");
    if (output.isForPrograms()) {
      spec.commandLine().getOut().println(output.one(ended));
    } else if (succeeded) {
      // A program's output has its own last line end.
      String text = TerminalText.block(result(ended), 0);
      spec.commandLine().getOut().println(text.replaceFirst("\\n\\z", ""));
    }
    try {
      files.fetch(client, fleet, new Task(ended));
    } catch (RefusedException e) {
      if (succeeded) {
        throw e;
      }
      // The task's own failure must not be hidden.
      spec.commandLine().getErr().println(TerminalText.line(String.valueOf(e.getMessage())));
    }
    if (!succeeded && !output.isForPrograms()) {
      throw new RefusedException(
          "task %s %s: %s%s"
              .formatted(
                  task.id(),
                  Names.fact(ended, "state"),
                  Display.withoutFrames(Names.fact(ended, "reason")),
                  ResidentProblems.of(component, client)));
    }
    return succeeded ? ExitCodes.DONE : ExitCodes.FAILED;
  }

  private int runJob() {
    if (detach && files.wantsOutputs()) {
      throw new ParameterException(
          spec.commandLine(),
          "give --detach or --output-dir; 'mycelium job output' fetches outputs later");
    }
    String name = JobReport.name(job);
    ApiClient client = fleet.client();
    EachOptions.Items items = each.read(inputs(client), fields);
    TaskSubmission task = files.upload(client, task(items.commonInput()));
    JobFacts submitted =
        new JobClient(client)
            .submit(
                new JobBody(
                    name,
                    TaskTemplate.of(task),
                    each.parallel(),
                    List.of(),
                    each.store(client, items)));
    JobReport report = new JobReport(spec, fleet, output);
    if (detach) {
      return report.started(submitted);
    }
    boolean limited = spec.commandLine().getParseResult().hasMatchedOption("--timeout");
    return report.follow(
        submitted, limited ? limit : JobReport.NO_LIMIT, files.outputFolder().orElse(null));
  }

  private Function<List<String>, byte[]> inputs(ApiClient client) {
    return RunInput.reader(client, component, versions, operation);
  }

  private TaskSubmission task(byte[] input) {
    try {
      return scheduling.apply(
          new TaskSubmission(
              new TaskId("task-" + UUID.randomUUID()),
              "run-component",
              component,
              versions,
              operation,
              input,
              on == null ? Map.of() : Map.of("node", fleet.nodeId(on))));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The result of a task that has succeeded, as text. */
  public static String result(JsonNode task) {
    JsonNode encoded = task.path("facts").path("result-base64");
    if (encoded.isMissingNode()) {
      return Names.fact(task, "result");
    }
    byte[] bytes = Base64.getDecoder().decode(encoded.asText());
    String text = new String(bytes, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes)
        ? TerminalLine.shown(text)
        : "(%d bytes that are not text; -o json shows them in Base64)".formatted(bytes.length);
  }
}
