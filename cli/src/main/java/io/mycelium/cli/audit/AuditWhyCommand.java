package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.Trails;
import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.client.TimeConverter;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.routes.AuditApi.CauseStepFacts;
import io.mycelium.fleet.routes.AuditApi.Explanation;
import io.mycelium.fleet.routes.AuditApi.Lineage;
import io.mycelium.fleet.routes.AuditApi.LineageInputs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Explains the state of an instance, a task, a resident or a node's role, or a file's origin. */
@Command(
    name = "why",
    description =
        "Shows the chain of causes behind an instance, a task, a file, a job, a schedule, a service, a resident, a setting or a node's role.",
    customSynopsis = {
      "mycelium audit why NODE/COMPONENT[@VERSION] [--at TIME] [OPTIONS]",
      "   or: mycelium audit why job|schedule|service|resident NAME [--at TIME] [OPTIONS]",
      "   or: mycelium audit why task ID [--all] [--at TIME] [OPTIONS]",
      "   or: mycelium audit why file DIGEST|PATH [--all] [--at TIME] [OPTIONS]",
      "   or: mycelium audit why setting KEY [--at TIME] [OPTIONS]",
      "   or: mycelium audit why node NODE [--at TIME] [OPTIONS]"
    })
final class AuditWhyCommand extends QueryCommand {

  private static final int TIME_WIDTH = 26;
  private static final int MAX_FILES = 10;

  @Parameters(
      arity = "1..2",
      paramLabel = "SUBJECT",
      description =
          "An instance such as node-1/counter or node-1/counter@1.0.0, or 'task', 'file', 'job', 'schedule', 'service', 'resident', 'setting' or 'node' and a name.")
  private List<String> subject = new ArrayList<>();

  @Option(
      names = "--at",
      paramLabel = "TIME",
      defaultValue = "now",
      description = "Explains the state at this time (default: now). " + TimeConverter.HELP,
      converter = TimeConverter.class)
  private Instant time = Instant.EPOCH;

  @Option(
      names = "--all",
      description = "Follows a file or a task back through all tasks to its first inputs.")
  private boolean all;

  @Override
  public Integer call() {
    time = source.covered(time);
    JsonNode answer = source.ask(checked(this::query));
    return answer(answer, () -> text(answer));
  }

  private String text(JsonNode answer) {
    Explanation why = Records.read(answer, Explanation.class);
    StringBuilder text = new StringBuilder();
    for (Resource item : why.items()) {
      CauseStepFacts.Sentence step = item.as(CauseStepFacts.Sentence.class);
      text.append(TerminalText.pad(Objects.toString(step.at(), ""), TIME_WIDTH))
          .append(sentence(step.says()))
          .append('\n');
    }
    Lineage lineage = why.lineage();
    return text + "\n" + sentence(why.summary()) + (lineage == null ? "" : text(lineage));
  }

  private String text(Lineage lineage) {
    StringBuilder text = new StringBuilder();
    if (!lineage.tasks().isEmpty()) {
      text.append("\n\nTasks, the latest first:");
      lineage.tasks().forEach(group -> text.append("\n  ").append(sentence(group.says())));
    }
    text.append("\n\nInputs:").append(lineage.inputs().isEmpty() ? " no given files." : "");
    for (LineageInputs group : lineage.inputs()) {
      text.append("\n  ").append(sentence(group.says()));
      group.files().stream()
          .limit(MAX_FILES)
          .forEach(
              file ->
                  text.append("\n    " + TerminalText.line(file.digest() + "  " + file.name())));
      if (group.count() > MAX_FILES) {
        text.append("\n    and %d more; see -o json".formatted(group.count() - MAX_FILES));
      }
    }
    return text.toString();
  }

  private String sentence(String text) {
    String named = output.display().message(Display.withoutFrames(text));
    return TerminalText.line(named.replaceAll("\\b[Nn]ode (?=node-)", ""));
  }

  /** A whole digest is taken as a digest, even if a local file has that name. */
  static String digest(String typed, BaseCommand command) {
    String digits = typed.toLowerCase(Locale.ROOT).replaceFirst("^sha256:", "");
    Path file = Path.of(typed);
    if (AuditQuery.WhyFile.DIGITS.matcher(digits).matches()
        && (digits.length() == Digest.HEX_LENGTH || !Files.exists(file))) {
      return digits;
    }
    if (!Files.exists(file)) {
      throw new IllegalArgumentException(
          "'%s' is neither a local file nor a digest of 8 to 64 hexadecimal digits"
              .formatted(typed));
    }
    return digestOf(file, command);
  }

  static String digestOf(Path file, BaseCommand command) {
    return command.withProgress(
        "",
        status ->
            FileTransfers.identify(file, new TransferProgress(status, file.toString(), 0, 1))
                .digest());
  }

  private AuditQuery query() {
    if (subject.size() == 2 && subject.getFirst().matches("files?")) {
      return new AuditQuery.WhyFile(digest(subject.getLast(), this), time, all);
    }
    if (subject.size() == 2
        && ResourceKind.named(subject.getFirst()).equals(Optional.of(ResourceKind.TASKS))) {
      return new AuditQuery.WhyTask(new TaskId(subject.getLast()), time, all);
    }
    if (all) {
      throw new IllegalArgumentException(
          "--all applies to 'file DIGEST|PATH' and 'task ID'; leave it out");
    }
    if (subject.size() == 2 && subject.getFirst().matches("settings?")) {
      return new AuditQuery.WhySetting(subject.getLast(), time);
    }
    Optional<ResourceKind> kind =
        subject.size() == 1
            ? Optional.of(ResourceKind.INSTANCES)
            : ResourceKind.named(subject.getFirst());
    if (kind.flatMap(Trails::of).isPresent()) {
      return new AuditQuery.WhyResource(kind.orElseThrow(), subject.getLast(), time);
    }
    if (kind.equals(Optional.of(ResourceKind.NODES))) {
      return new AuditQuery.WhyNode(
          source.names().inResource(ResourceKind.NODES, subject.getLast()), time);
    }
    List<String> parts =
        List.of(source.names().inResource(ResourceKind.INSTANCES, subject.getLast()).split("/", 2));
    if (!kind.equals(Optional.of(ResourceKind.INSTANCES)) || parts.size() != 2) {
      throw new IllegalArgumentException(
          "'%s' is neither NODE/COMPONENT nor 'task ID', 'file DIGEST', %s or 'node NODE'"
              .formatted(
                  String.join(" ", subject),
                  Trails.ALL.stream()
                      .map(trail -> "'%s NAME'".formatted(trail.kind().singular()))
                      .collect(Collectors.joining(", "))));
    }
    String[] release = parts.getLast().split("@", 2);
    return new AuditQuery.WhyInstance(
        parts.getFirst(),
        new ComponentId(release[0]),
        time,
        release.length == 1 ? null : Version.parse(release[1]));
  }
}
