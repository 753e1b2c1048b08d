package io.mycelium.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.NameSource;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.AttestApi;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.Call;
import io.mycelium.machine.identity.NodeNameFiles;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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

  @Mixin private final ProofOptions proof = new ProofOptions();

  @Option(
      names = "--unproven",
      description = "Answers from an export that is not intact, and marks the answer.")
  private boolean unproven;

  private @Nullable ExportAudit export;

  /** An event of an audit route: the number of events read so far, the failure, or the result. */
  public record Progress(@Nullable Long events, @Nullable Failure error, JsonNode result) {}

  /** The reason why a query has failed. */
  public record Failure(String code, String message) {}

  private Optional<ExportAudit> export() {
    if (file == null) {
      proof.requireNone();
    } else if (export == null) {
      export = new ExportAudit(file, proof, unproven, spec.commandLine().getErr());
    }
    return Optional.ofNullable(export);
  }

  /** The time to ask for; an export refuses one after its end. */
  Instant covered(Instant time) {
    return export().map(file -> file.covered(time, InstantSource.system().instant())).orElse(time);
  }

  /** The answer to a query; progress goes to standard error. */
  JsonNode ask(AuditQuery query) {
    PrintWriter progress = spec.commandLine().getErr();
    return export()
        .map(file -> file.answer(query))
        .orElseGet(() -> follow(fleet.client(), call(query), progress));
  }

  @Override
  public NodeNames names() {
    // A file of format 1 has no names, but the directory may be of its fleet.
    return export()
        .map(ExportAudit::names)
        .map(names -> names.equals(NodeNames.NONE) ? NodeNameFiles.read(fleet.data()) : names)
        .orElseGet(fleet::names);
  }

  /** Calls an audit route, prints its progress, and returns its result. */
  static JsonNode follow(ApiClient client, Call<Void, ?> call, PrintWriter progress) {
    List<Progress> last = new ArrayList<>();
    client.follow(
        call,
        json -> {
          Progress event = Records.read(json, Progress.class);
          if (event.events() != null) {
            progress.printf("%d events read%n", event.events()).flush();
            return true;
          }
          last.add(event);
          return false;
        });
    if (last.isEmpty()) {
      throw new RefusedException("the node stopped before it answered; its log has the cause");
    }
    Failure error = last.getFirst().error();
    if (error != null) {
      throw new RefusedException("%s (%s)".formatted(error.message(), error.code()));
    }
    return last.getFirst().result();
  }

  static Call<Void, ?> call(AuditQuery query) {
    return switch (query) {
      case AuditQuery.At(Instant time, List<ResourceKind> kinds, String name, boolean open) ->
          AuditApi.GET_FLEET_AT
              .at()
              .query("time", time)
              .query("kind", kinds.size() == 1 ? kinds.getFirst().path() : "")
              .query("name", name)
              .query("open", open ? true : null);
      case AuditQuery.Libraries() -> AuditApi.LIST_LIBRARIES.at();
      case AuditQuery.Exposure(List<String> purls, Instant time) ->
          AuditApi.GET_EXPOSURE.at().query("purls", String.join(" ", purls)).query("at", time);
      case AuditQuery.Diff(Instant from, Instant to) ->
          AuditApi.DIFF_FLEET.at().query("from", from).query("to", to);
      case AuditQuery.WhyTask(TaskId task, Instant time, boolean all) ->
          AuditApi.EXPLAIN_TASK.at(task).query("at", time).query("all", all ? true : null);
      case AuditQuery.WhyNode(String node, Instant time) ->
          AuditApi.EXPLAIN_NODE.at(node).query("at", time);
      case AuditQuery.WhyInstance(String node, ComponentId component, Instant time, var version) ->
          AuditApi.EXPLAIN_INSTANCE.at(node, component).query("at", time).query("version", version);
      case AuditQuery.WhyResource why ->
          why.trail().operation().at(why.name()).query("at", why.time());
      case AuditQuery.WhySetting(String key, Instant time) ->
          AuditApi.EXPLAIN_SETTING.at().query("key", key).query("at", time);
      case AuditQuery.WhyFile(String digest, Instant time, boolean all) ->
          AuditApi.EXPLAIN_FILE.at(digest).query("at", time).query("all", all ? true : null);
      case AuditQuery.Attest asked ->
          (asked.isFile() ? AttestApi.ATTEST_FILE : AttestApi.ATTEST_TASK)
              .at(asked.name())
              .query("no-arguments", !asked.arguments())
              .query("stop-at-uploads", !asked.beyondUploads());
      case AuditQuery.WhatIf limits ->
          AuditApi.REPLAY_WHAT_IF
              .at()
              .query("retention", limits.retention())
              .query("memory-limit", limits.memoryBytes())
              .query("idle-grace", limits.idleGrace())
              .query("at", limits.time());
    };
  }
}
