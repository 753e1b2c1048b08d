package io.mycelium.node.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.node.api.AuditQuery;
import io.mycelium.node.api.ResourceKind;
import io.mycelium.node.cli.client.ApiClient;
import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.client.LocalNames;
import io.mycelium.node.cli.client.Names;
import io.mycelium.node.operator.RefusedException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say which event log a query reads. */
final class AuditSource {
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

  /** The short names of the nodes on this machine. */
  LocalNames localNames() {
    return LocalNames.of(fleet.data());
  }

  /** Replaces a node's short name, alone or in {@code NODE/COMPONENT}, with its id. */
  String withNodeId(String name) {
    String node = name.split("/", 2)[0];
    return LocalNames.inTheFleet(fleet.data(), ResourceKind.NODES, node)
        + name.substring(node.length());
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
                  time, kinds.size() == 1 ? kinds.getFirst().path() : "", Names.encode(name));
    };
  }
}
