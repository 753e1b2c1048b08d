package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.BundledComponents;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.cli.output.Display;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.WitnessReportFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.machine.warden.RestartOrder;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Shows the health of a fleet on one screen. It asks in parallel, so a frozen node delays little.
 */
@Command(
    name = "status",
    description =
        "Shows the fleet's health and its problems on one screen; exits with 1 unless its nodes are healthy.")
public final class StatusCommand extends FleetCommand {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(6);
  private static final int MAX_PROBLEMS_SHOWN = 6;
  private static final List<String> COLUMNS =
      List.of("name", "state", "instances", "disk-free", "age", "address");

  @Option(
      names = "--strict",
      description =
          "Also exits with 1 if 'get problems' lists anything or gives no answer, or if this worker is offline.")
  private boolean strict;

  private final FleetStatus status = new FleetStatus();
  private boolean unlisted;

  @Override
  public Integer call() {
    fleet.needNoLogin();
    List<WardenState.NodeState> local = fleet.isRemote() ? List.of() : localNodes();
    if (fleet.isWorker()) {
      showWorker(fleet.directory().orElseThrow(), local);
    } else {
      askFleet(local);
    }
    print();
    boolean fails = strict && (unlisted || status.failsStrictly());
    return ExitCodes.of(status.problems().isEmpty() && !fails);
  }

  /** A worker has no API. It is ready only while it holds its lease or is offline. */
  private void showWorker(FleetDirectory here, List<WardenState.NodeState> local) {
    Path folder = here.node(here.nodeNames().getFirst());
    status.fact("role", "worker");
    status.fact(
        "gateways",
        FleetMember.readCopy(folder).stream()
            .filter(FleetMember::takesWorkers)
            .map(FleetMember::gateway)
            .collect(Collectors.joining(", ")));
    status.note(
        "this is only the worker's own state; 'mycelium status' on a member shows the fleet");
    for (WardenState.NodeState node : local) {
      if (node.isReady() && node.isRunning()) {
        boolean offline = Files.exists(new NodeFolders(folder).offlineMark());
        status.localNode(node.name(), offline ? "offline" : "up", "", "");
        SandboxNotes.of(here, List.of(node.name())).forEach(status::note);
        if (offline) {
          status.note("no member answers, so the worker runs only its offline residents");
        }
      } else {
        localNode(node, null);
        status.note("%s says why the worker is not ready".formatted(folder.resolve("node.log")));
      }
    }
  }

  private void askFleet(List<WardenState.NodeState> local) {
    Map<String, CompletableFuture<JsonNode>> readiness = new HashMap<>();
    local.stream()
        .filter(node -> node.isReady() && node.isRunning())
        .forEach(
            node ->
                readiness.put(
                    node.name(), askSoon(fleet.nodes().local(node), NodesApi.GET_READINESS.at())));
    Map<String, CompletableFuture<JsonNode>> answers = new LinkedHashMap<>();
    Optional<CompletableFuture<JsonNode>> components = Optional.empty();
    Optional<CompletableFuture<List<Problem>>> listed = Optional.empty();
    if (fleet.isRemote() || !readiness.isEmpty()) {
      ApiClient client = fleet.client();
      listed = Optional.of(askSoon(() -> ProblemReport.ask(client)));
      components = Optional.of(askSoon(fleet.client(), ResourcesApi.all(ResourceKind.COMPONENTS)));
      for (ResourceKind kind :
          List.of(ResourceKind.NODES, ResourceKind.INSTANCES, ResourceKind.TASKS)) {
        answers.put(kind.path(), askSoon(fleet.client(), ResourcesApi.all(kind)));
      }
      answers.put("witnesses", askSoon(fleet.client(), ReleasesApi.LIST_WITNESSES.at()));
    }
    fleet.context().ifPresent(context -> status.fact("context", context.name()));
    if (fleet.isRemote()) {
      failure(askSoon(fleet.client(), NodesApi.GET_READINESS.at())).ifPresent(status::problem);
    }
    local.forEach(node -> localNode(node, readiness.get(node.name())));
    answers.forEach(this::take);
    listed.ifPresent(this::takeProblems);
    components.filter(asked -> failure(asked).isEmpty()).ifPresent(asked -> bundled(asked.join()));
  }

  private List<WardenState.NodeState> localNodes() {
    status.fact("directory", fleet.data().toString());
    fleet
        .directory()
        .flatMap(DirectoryAccess::caDigest)
        .ifPresent(ca -> status.fact("ca-digest", ca));
    if (Machine.of(fleet.data()).filter(Machine::embedded).isPresent()
        && JournalSetup.current(fleet.data()).isEmpty()) {
      status.note(
          "this machine has the embedded journal, so it is a single point of failure: while it is down, workers run no tasks; 'mycelium journal migrate --to ADDRESS' allows further members");
    }
    LocalPrograms.waitingIn(fleet.data()).forEach(status::note);
    Optional<WardenState> state =
        WardenState.read(fleet.data())
            .filter(
                known ->
                    known.isRunning()
                        || known.nodes().stream().anyMatch(WardenState.NodeState::isRunning));
    if (state.isEmpty()) {
      status.problem(
          RestartOrder.isUnderWay(fleet.data(), InstantSource.system())
              ? LocalNodes.absence(fleet.data())
              : "no fleet runs; start one with 'mycelium up --data %s'".formatted(fleet.data()));
    } else if (state.get().isRunning()) {
      status.fact("warden", "running as process " + state.get().pid());
    } else {
      status.fact("warden", "dead");
      status.problem(
          "the warden has died; start a new one with 'mycelium up --data %s'"
              .formatted(fleet.data()));
    }
    return state.isEmpty() ? List.of() : LocalNodes.all(fleet.data());
  }

  private void localNode(WardenState.NodeState node, @Nullable CompletableFuture<JsonNode> ready) {
    if (ready != null) {
      Optional<String> failure = failure(ready).map(why -> node.name() + ": " + why);
      status.localNode(
          node.name(), failure.isEmpty() ? "up" : "not-ready", node.http(), failure.orElse(""));
    } else {
      status.localNode(
          node.name(),
          node.isReady() ? "dead" : node.phase(),
          "",
          DoctorCommand.withAdvice(LocalNodes.standing(fleet.data(), node, fleet.isWorker())));
    }
  }

  private void take(String path, CompletableFuture<JsonNode> question) {
    Optional<String> failure = failure(question);
    if (failure.isPresent()) {
      status.problem("the %s can't be listed: %s".formatted(path, failure.get()));
      return;
    }
    JsonNode answer = question.join();
    switch (path) {
      case "nodes" -> {
        List<ListedNode> nodes = ListedNode.of(Answers.items(answer));
        status.nodes(nodes);
        status.versions(Records.read(answer, ListPage.class).items());
        explainMissingCapacity(nodes);
      }
      case "instances" -> status.instances(Answers.items(answer));
      case "tasks" -> status.tasks(Answers.items(answer));
      default -> status.releaseLog(Answers.facts(answer, WitnessReportFacts.class));
    }
  }

  private void takeProblems(CompletableFuture<List<Problem>> question) {
    Optional<String> failure = failure(question);
    unlisted = failure.isPresent();
    failure.ifPresentOrElse(
        why -> status.note("the problems can't be listed: " + why),
        () -> status.listed(question.join()));
  }

  /** A card says only that its node offers nothing; the node itself says why. */
  private void explainMissingCapacity(List<ListedNode> nodes) {
    for (ListedNode node : nodes) {
      String name = node.name().orElse("");
      if (status.isUp(name)
          && node.card().filter(card -> card.memoryTotalBytes() == 0).isPresent()) {
        failure(askSoon(() -> readinessOf(node.id()))).ifPresent(why -> status.notReady(name, why));
      }
    }
  }

  private JsonNode readinessOf(String node) {
    ApiClient client = fleet.nodes().withId(node);
    if (fleet.isRemote() && !client.isPinnedTls()) {
      // Through a proxy, any node may answer.
      throw new RefusedException("it takes no tasks; run 'mycelium doctor' on its machine");
    }
    return client.json(NodesApi.GET_READINESS.at());
  }

  private void bundled(JsonNode components) {
    Path home = Path.of(System.getenv().getOrDefault("MYCELIUM_HOME", "."));
    try {
      List<Declaration> newer =
          BundledComponents.in(home).stream()
              .map(PreparedBundle::declaration)
              .filter(each -> BundledComponents.isUpdate(each, Answers.items(components)))
              .toList();
      if (!newer.isEmpty()) {
        String key = fleet.rootKeyHere().isPresent() ? "" : " --key ROOT_KEY";
        status.newerBundled(newer, fleet.asOptions() + key);
      }
    } catch (IOException | UncheckedIOException | VerificationException | WardenException e) {
      status.note(
          "the bundled components in %s can't be compared with the fleet's: %s"
              .formatted(home, e.getMessage()));
    }
  }

  private static CompletableFuture<JsonNode> askSoon(ApiClient client, Call<?, ?> call) {
    return askSoon(() -> client.json(call));
  }

  private static <T> CompletableFuture<T> askSoon(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, Thread::startVirtualThread)
        .orTimeout(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Optional<String> failure(CompletableFuture<?> question) {
    try {
      var _ = question.join();
      return Optional.empty();
    } catch (CompletionException e) {
      return Optional.of(
          e.getCause() instanceof RefusedException refusal
              ? OperatorWords.of(refusal)
              : e.getCause() instanceof TimeoutException
                  ? "no answer within " + Durations.text(ANSWER_LIMIT)
                  : String.valueOf(e.getCause()));
    }
  }

  private void print() {
    JsonNode json = status.json();
    if (!output.isForPrograms() && !status.listed().isEmpty() && status.problems().isEmpty()) {
      Answers.editable(json).put("health", status.health() + " nodes, but see the problems below");
    }
    show(json);
    if (output.isForPrograms()) {
      return;
    }
    if (!Answers.items(json).isEmpty()) {
      print("\n" + output.list(Answers.items(json), COLUMNS));
    }
    if (!status.notes().isEmpty()) {
      print("\nNotes:");
    }
    status.notes().forEach(note -> print("  " + TerminalText.line(note)));
    List<String> problems = status.problems();
    if (!problems.isEmpty() || !status.listed().isEmpty()) {
      print("\nProblems:");
    }
    problems.stream()
        .limit(MAX_PROBLEMS_SHOWN)
        .forEach(problem -> print("  " + TerminalText.line(output.display().message(problem))));
    if (problems.size() > MAX_PROBLEMS_SHOWN) {
      print("  and %d more; -o json lists all".formatted(problems.size() - MAX_PROBLEMS_SHOWN));
    }
    Display display = output.display();
    ProblemReport.lines(status.listed(), display.now())
        .forEach(line -> print("  " + TerminalText.line(display.message(line))));
  }
}
