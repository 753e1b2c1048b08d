package io.mycelium.node.dashboard;

import io.mycelium.api.NodeId;
import io.mycelium.audit.saved.Borrowing;
import io.mycelium.audit.saved.Lender;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.audit.saved.ViewSaver;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.settings.SavedViewSettings;
import io.mycelium.machine.settings.ViewSettings;
import io.mycelium.node.api.http.RelayRoutes;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.api.http.ViewRoutes;
import io.mycelium.node.api.task.TaskBoard;
import io.mycelium.node.api.view.ActivityViews;
import io.mycelium.node.api.view.DeclaredTables;
import io.mycelium.node.api.view.JournalViews;
import io.mycelium.node.api.view.Timeline;
import io.mycelium.node.proof.ProofWiring;
import io.mycelium.node.reference.FileIndex;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import io.mycelium.node.wiring.Sclerotia;
import io.mycelium.persistence.JournalReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires the saved views of the journal, and the routes that the dashboard polls. */
public final class DashboardWiring {
  private final NodeContext context;
  private final ProofWiring proof;
  private final TaskBoard tasks;
  private final FileIndex files;
  private final SharedViews shared;
  private volatile boolean saves = true;

  /** Reads no view yet. */
  public DashboardWiring(NodeContext context, ProofWiring proof, FileStore store) {
    this.context = context;
    this.proof = proof;
    ViewSettings settings = ViewSettings.from(context.config());
    this.shared =
        new SharedViews(
            context.folders(),
            () -> {
              String all = "%s %s %s".formatted(ProgramVersion.CURRENT, settings, proof.basis());
              return Digest.of(all.getBytes(StandardCharsets.UTF_8)).hex();
            },
            () -> saves);
    this.tasks =
        new TaskBoard(
            proof.store(),
            settings,
            context.folders().taskList(),
            proof::basisOfTasks,
            InstantSource.system());
    SavedFile index = new SavedFile(context.folders().fileIndex(), proof.journal(), proof::basis);
    this.files = new FileIndex(index, store::read, InstantSource.system());
  }

  /** The index of the files that events name. */
  public FileIndex files() {
    return files;
  }

  /** The list of tasks. */
  public TaskBoard tasks() {
    return tasks;
  }

  /** The views that members lend each other. */
  public SharedViews shared() {
    return shared;
  }

  /** Starts to save the views of the journal, and returns the routes. */
  public List<Route> start(LoginRoutes login, RelayRoutes.Carrier carrier) {
    JournalReader journal = context.journal();
    SavedFile copy = new SavedFile(context.folders().timeline(), proof.journal(), proof::basis);
    Timeline timeline =
        new Timeline(proof.audit(), InstantSource.system(), Timeline.CAPACITY, copy);
    keepCurrent(timeline);
    context.repeat(Duration.ofMinutes(1), Duration.ofMinutes(1), timeline::dropIfIdle);
    context.repeat(Duration.ofMinutes(1), Duration.ofMinutes(1), files::dropIfIdle);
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

  /** The sclerotia save the views, and the other members borrow them when they are asked. */
  private void keepCurrent(Timeline timeline) {
    SavedViewSettings saving = SavedViewSettings.from(context.config());
    Sclerotia sclerotia = new Sclerotia(context);
    Function<NodeId, SharedViews.Member> member =
        node -> (query, limit) -> sclerotia.ask(node, SharedViews.ROUTE, query, limit);
    Map<NodeId, Lender> lenders = new ConcurrentHashMap<>();
    Function<NodeId, Lender> lender =
        node ->
            lenders.computeIfAbsent(
                node, _ -> shared.of(member.apply(node), InstantSource.system()));
    Borrowing borrowing =
        new Borrowing(
            () -> sclerotia.sources().stream().map(lender).toList(),
            context.journal()::lastIndex,
            saving.afterEvents());
    tasks.borrowFrom(borrowing);
    files.borrowFrom(borrowing);
    timeline.borrowFrom(borrowing);
    proof.points().borrowFrom(borrowing);
    Runtime jvm = Runtime.getRuntime();
    ViewSaver saver =
        new ViewSaver(
            context.journal()::lastIndex,
            () -> jvm.maxMemory() - jvm.totalMemory() + jvm.freeMemory(),
            saving.afterEvents(),
            List.of(tasks, files, proof.points(), timeline));
    context.repeatBlocking(
        "saving the views of the log",
        saving.every(),
        () -> {
          if (sclerotia.includeSelf()
              || shared.lacksLender(sclerotia.sources().stream().map(member).toList())) {
            saver.run();
            saves = saver.keepsUp();
          }
        });
  }
}
