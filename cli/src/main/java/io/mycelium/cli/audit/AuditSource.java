package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.Names;
import io.mycelium.cli.output.NameSource;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that say which event log a query reads. */
final class AuditSource implements NameSource {
  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final FleetOptions fleet = new FleetOptions();

  @Option(
      names = "--file",
      paramLabel = "EXPORT",
      description = "Reads a file of 'audit export' or 'journal archive' instead of a fleet.")
  private @Nullable Path file;

  /** The answer to a query; progress goes to standard error. */
  JsonNode ask(AuditQuery query) {
    PrintWriter progress = spec.commandLine().getErr();
    return file == null
        ? follow(fleet.client(), path(query), progress)
        : ExportAudit.answer(file, query, progress);
  }

  /** Builds a value from arguments; an illegal one is reported as wrong usage. */
  <T> T checked(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  @Override
  public NodeNames names() {
    return fleet.names();
  }

  /** Prints an answer whole for programs, or as text and notes for people. */
  void print(OutputOptions output, JsonNode answer, Supplier<String> text) {
    spec.commandLine().getOut().println(output.isForPrograms() ? output.one(answer) : text.get());
    if (!output.isForPrograms()) {
      printNotes(answer);
    }
  }

  /** Prints to standard error what the log can't show. */
  void printNotes(JsonNode answer) {
    answer
        .path("notes")
        .forEach(note -> spec.commandLine().getErr().println("note: " + note.asText()));
  }

  /** Calls an audit route, prints its progress, and returns its result. */
  static JsonNode follow(ApiClient client, String path, PrintWriter progress) {
    List<JsonNode> last = new ArrayList<>();
    client.follow(
        path,
        event -> {
          if (event.has("events")) {
            progress.printf("%d events read%n", event.path("events").asLong());
            progress.flush();
            return true;
          }
          last.add(event);
          return false;
        });
    if (last.isEmpty()) {
      throw new RefusedException("the node stopped before it answered; its log has the cause");
    }
    JsonNode error = last.getFirst().path("error");
    if (!error.isMissingNode()) {
      throw new RefusedException(
          "%s (%s)".formatted(error.path("message").asText(), error.path("code").asText()));
    }
    return last.getFirst().path("result");
  }

  private static String path(AuditQuery query) {
    return switch (query) {
      case AuditQuery.At(Instant time, List<ResourceKind> kinds, String name) ->
          "/v1/audit/at?time=%s&kind=%s&name=%s"
              .formatted(
                  time, kinds.size() == 1 ? kinds.getFirst().path() : "", Protocol.encode(name));
      case AuditQuery.Diff(Instant from, Instant to) ->
          "/v1/audit/diff?from=%s&to=%s".formatted(from, to);
      case AuditQuery.WhyTask(TaskId task, Instant time) ->
          "/v1/audit/why/tasks/%s?at=%s".formatted(Names.part(task.value()), time);
      case AuditQuery.WhyNode(String node, Instant time) ->
          "/v1/audit/why/nodes/%s?at=%s".formatted(Names.part(node), time);
      case AuditQuery.WhyInstance(String node, ComponentId component, Instant time) ->
          "/v1/audit/why/instances/%s/%s?at=%s"
              .formatted(Names.part(node), Names.part(component.value()), time);
      case AuditQuery.WhyResident(var resident, Instant time) ->
          "/v1/audit/why/residents/%s?at=%s".formatted(resident, time);
      case AuditQuery.WhatIf limits ->
          "/v1/audit/what-if?retention=%s&memory-limit=%s&idle-grace=%s&at=%s"
              .formatted(
                  Objects.toString(limits.retention(), ""),
                  Objects.toString(limits.memoryBytes(), ""),
                  Objects.toString(limits.idleGrace(), ""),
                  limits.time());
    };
  }
}
