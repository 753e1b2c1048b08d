package io.mycelium.node.dashboard;

import io.mycelium.api.NodeId;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.ViewSaver;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.node.api.actors.ActivityViews;
import io.mycelium.node.api.actors.DeclaredTables;
import io.mycelium.node.api.actors.JournalViews;
import io.mycelium.node.api.actors.TaskBoard;
import io.mycelium.node.api.actors.Timeline;
import io.mycelium.node.api.http.RelayRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.ViewRoutes;
import io.mycelium.node.proof.ProofWiring;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.persistence.JournalReader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires the saved views of the journal, and the routes that the dashboard polls. */
public final class DashboardWiring {
  private final NodeContext context;
  private final ProofWiring proof;
  private final TaskBoard tasks;

  /** Reads no view yet. */
  public DashboardWiring(NodeContext context, ProofWiring proof) {
    this.context = context;
    this.proof = proof;
    this.tasks =
        new TaskBoard(
            context.journal(),
            ViewSettings.from(context.config()),
            context.folders().taskList(),
            proof::basisOfTasks,
            InstantSource.system());
  }

  /** The list of tasks. */
  public TaskBoard tasks() {
    return tasks;
  }

  /** Starts to save the views of the journal, and returns the routes. */
  public List<Route> start(LoginRoutes login, RelayRoutes.Carrier carrier) {
    JournalReader journal = context.journal();
    SavedFile copy = new SavedFile(context.folders().timeline(), proof.journal(), proof::basis);
    Timeline timeline =
        new Timeline(proof.audit(), InstantSource.system(), Timeline.CAPACITY, copy);
    Runtime jvm = Runtime.getRuntime();
    context.repeatBlocking(
        "saving the views of the log",
        ViewSaver.INTERVAL,
        new ViewSaver(
            journal::lastIndex,
            () -> jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory(),
            List.of(tasks, proof.points(), timeline)));
    context.repeat(Duration.ofMinutes(1), Duration.ofMinutes(1), timeline::dropIfIdle);
    Supplier<List<String>> up =
        () -> context.reach().get().reachable().stream().map(NodeId::value).toList();
    JournalReader archived = proof.journal();
    return Stream.of(
            login.routes(),
            new JournalViews(archived, context.entities(), tasks, timeline, proof.proof()::read, up)
                .routes(),
            ViewRoutes.over(
                up,
                () -> NodeRelay.of(context).reachable().stream().map(NodeId::value).toList(),
                carrier),
            new DeclaredTables(context.registry()::log, context.entities(), archived, tasks, up)
                .routes(),
            ActivityViews.over(journal, tasks, InstantSource.system()))
        .flatMap(List::stream)
        .toList();
  }
}
