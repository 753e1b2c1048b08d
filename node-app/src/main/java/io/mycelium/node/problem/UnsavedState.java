package io.mycelium.node.problem;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.actors.resident.ResidentReply;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.machine.backup.ComponentBackup;
import io.mycelium.machine.settings.NodeFolders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;

/** Finds the state of residents and schedules that no backup covers, by asking their nodes. */
public final class UnsavedState {
  /** The route between nodes; a node before version 0.5.0 refuses it. */
  public static final String ROUTE = "GET unsaved-state";

  private static final int ASKED_AT_ONCE = 64;

  private UnsavedState() {}

  /** Answers which such state this node has. A worker has no backup. Blocks. */
  public static RelayEndpoint.Answer serve(
      NodeFolders node, boolean isWorker, RelayEndpoint.Request request) {
    ComponentId component = new ComponentId(request.query().getOrDefault("component", ""));
    Path data = node.data().resolve(component.value());
    // No operation can offer the volumes of an image, which only their resident sees.
    Path volumes = Path.of(data + "@" + request.query().getOrDefault("resident", ""));
    return answer(
        isWorker ? ComponentBackup.hasFiles(data) : ComponentBackup.withholdsFiles(data),
        ComponentBackup.hasFiles(volumes));
  }

  /** The problem of a resident; one that is listed stays while a node does not answer. Blocks. */
  public static List<Finding> of(
      ResidentReply.Description resident,
      BiFunction<NodeId, RelayEndpoint.Request, Optional<RelayEndpoint.Answer>> ask) {
    List<NodeId> nodes = resident.nodes().stream().map(ResidentReply.NodeLine::node).toList();
    return survey(resident.rule().component(), resident.name(), nodes, ask)
        .findings("resident/" + resident.name());
  }

  /**
   * The problems of schedules, whose runs may have left state on any of the nodes. Blocks.
   *
   * @param schedules the names of the schedules of each program
   */
  public static List<Finding> ofSchedules(
      Map<ComponentId, List<String>> schedules,
      Collection<NodeId> nodes,
      BiFunction<NodeId, RelayEndpoint.Request, Optional<RelayEndpoint.Answer>> ask) {
    List<Finding> found = new ArrayList<>();
    schedules.forEach(
        (program, names) -> {
          Survey survey = survey(program, "", nodes, ask);
          names.forEach(name -> found.addAll(survey.findings("schedule/" + name)));
        });
    return found;
  }

  private static Survey survey(
      ComponentId component,
      String resident,
      Collection<NodeId> nodes,
      BiFunction<NodeId, RelayEndpoint.Request, Optional<RelayEndpoint.Answer>> ask) {
    RelayEndpoint.Request question =
        new RelayEndpoint.Request(
            ROUTE, Map.of(), Map.of("component", component.value(), "resident", resident), "", "");
    List<Optional<RelayEndpoint.Answer>> answers =
        nodes.stream()
            .gather(Gatherers.mapConcurrent(ASKED_AT_ONCE, node -> ask.apply(node, question)))
            .toList();
    boolean both = answers.contains(Optional.of(answer(true, true)));
    return new Survey(
        component,
        resident,
        both || answers.contains(Optional.of(answer(true, false))),
        both || answers.contains(Optional.of(answer(false, true))),
        answers.contains(Optional.empty()));
  }

  private static RelayEndpoint.Answer answer(boolean state, boolean volumes) {
    return new RelayEndpoint.Answer(200, "{\"state\":%b,\"volumes\":%b}".formatted(state, volumes));
  }

  /** Whether any node has an unsaved state folder, has volumes, or gave no answer. */
  private record Survey(
      ComponentId component, String resident, boolean state, boolean volumes, boolean silent) {
    List<Finding> findings(String subject) {
      Finding finding =
          Finding.of(
                  ProblemCode.BACKUP_INCOMPLETE,
                  subject,
                  "it keeps state on its node that no backup covers",
                  "%s add %s:%s to the setting problems.ignore"
                      .formatted(remedy(), ProblemCode.BACKUP_INCOMPLETE.text(), subject))
              .of(component);
      if (state || volumes) {
        return List.of(finding);
      }
      return silent ? List.of(finding.ifListed()) : List.of();
    }

    private String remedy() {
      if (!volumes) {
        return "let the component offer its files to backups with the operation %s, and run it on a member; or, if the state is disposable or saved in another way,"
            .formatted(ComponentBackup.OPERATION);
      }
      String folder = "nodes/NODE/data/" + component.value();
      return "no backup has the volumes of an image, so copy %s@%s%s regularly, while the node is stopped; if you do, or if the state is disposable,"
          .formatted(folder, resident, state ? " and " + folder : "");
    }
  }
}
