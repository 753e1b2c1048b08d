package io.mycelium.node.problem;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.backup.ComponentBackup;
import io.mycelium.machine.settings.NodeFolders;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;

/** Finds the state of residents that no backup covers, by asking their nodes. */
public final class ResidentState {
  /** The route between nodes; a node before version 0.5.0 refuses it. */
  public static final String ROUTE = "GET unsaved-state";

  private static final int ASKED_AT_ONCE = 64;

  private ResidentState() {}

  /** Answers whether a resident has such state on this node. A worker has no backup. Blocks. */
  public static RelayEndpoint.Answer serve(
      NodeFolders node, boolean isWorker, RelayEndpoint.Request request) {
    ComponentId component = new ComponentId(request.query().getOrDefault("component", ""));
    Path data = node.data().resolve(component.value());
    // No operation can offer the volumes of an image, which only their resident sees.
    Path volumes = Path.of(data + "@" + request.query().getOrDefault("resident", ""));
    return answer(
        ComponentBackup.hasFiles(volumes)
            || (isWorker ? ComponentBackup.hasFiles(data) : ComponentBackup.withholdsFiles(data)));
  }

  /** The problem of a resident; one that is listed stays while a node does not answer. Blocks. */
  public static List<Finding> of(
      ResidentReply.Description resident,
      BiFunction<NodeId, RelayEndpoint.Request, Optional<RelayEndpoint.Answer>> ask) {
    ComponentId component = resident.rule().component();
    RelayEndpoint.Request question =
        new RelayEndpoint.Request(
            ROUTE,
            Map.of(),
            Map.of("component", component.value(), "resident", resident.name()),
            "",
            "");
    String subject = "resident/" + resident.name();
    Finding finding =
        Finding.of(
                ProblemCode.BACKUP_INCOMPLETE,
                subject,
                "it keeps state on its node that no backup covers",
                "let the component offer its files to backups with the operation %s, and run it on a member; or, if the state is disposable or saved in another way, add %s:%s to the setting problems.ignore"
                    .formatted(
                        ComponentBackup.OPERATION, ProblemCode.BACKUP_INCOMPLETE.text(), subject))
            .of(component);
    List<Optional<RelayEndpoint.Answer>> answers =
        resident.nodes().stream()
            .gather(
                Gatherers.mapConcurrent(ASKED_AT_ONCE, line -> ask.apply(line.node(), question)))
            .toList();
    if (answers.contains(Optional.of(answer(true)))) {
      return List.of(finding);
    }
    return answers.contains(Optional.empty()) ? List.of(finding.ifListed()) : List.of();
  }

  private static RelayEndpoint.Answer answer(boolean unsaved) {
    return new RelayEndpoint.Answer(200, Boolean.toString(unsaved));
  }
}
