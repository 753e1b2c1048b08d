package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetLog;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.client.SandboxNotes;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.statement.LoneKeys;
import io.mycelium.cli.statement.ReleaseAdvice;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.AuditApi;
import io.mycelium.fleet.routes.AuditApi.CheckpointFacts;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ReleasesApi.WitnessReportFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.WriteProbe;
import io.mycelium.machine.join.MemberAddresses;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.warden.OrphanNodes;
import io.mycelium.machine.warden.WardenClient;
import io.mycelium.machine.warden.WardenState;
import io.mycelium.persistence.JournalSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Checks this machine and the fleet on it, and suggests remedies. */
@Command(name = "doctor", description = "Checks this machine and its fleet, and suggests fixes.")
public final class DoctorCommand extends FleetCommand {
  private static final List<String> COLUMNS = List.of("state", "check", "says");
  private static final String NONE = "none yet";
  private static final int JAVA = 25;
  private static final long MIN_FREE_BYTES = 512L * 1024 * 1024;

  private record Check(String what, Finding finding, String says) {
    Check(String what, boolean good, String says) {
      this(what, good ? Finding.OK : Finding.BAD, says);
    }

    Resource resource() {
      return new Resource(what, Map.of("state", finding.text, "check", what, "says", says));
    }
  }

  /** The result of a check. A hint names something that may be intended, and is no failure. */
  private enum Finding {
    OK("ok"),
    HINT("hint"),
    /** A problem of the fleet, and not of this machine. */
    PROBLEM("PROBLEM"),
    BAD("BAD");

    private final String text;

    Finding(String text) {
      this.text = text;
    }
  }

  @Override
  public Integer call() {
    fleet.needNoLogin();
    List<Check> checks = new ArrayList<>();
    checks.addAll(List.of(java(), disk()));
    checks.add(
        ofDirectory("fleet", "none in %s yet".formatted(fleet.data()), DoctorCommand::directory));
    checks.add(settings());
    JournalSetup.health(fleet.data()).map(DoctorCommand::journal).ifPresent(checks::add);
    checks.add(ofDirectory("root", NONE, DoctorCommand::root));
    Check certificates = ofDirectory("certificates", NONE, this::certificates);
    if (isWorker()) {
      checks.addAll(List.of(certificates, nodes(), gateways(), programsOfWorker()));
    } else {
      checks.addAll(List.of(keys(), certificates, nodes(), readiness(), releases(), checkpoints()));
      checks.addAll(capabilities());
      checks.addAll(problems());
    }
    List<Resource> items = checks.stream().map(Check::resource).toList();
    list(items, COLUMNS);
    return ExitCodes.of(checks.stream().noneMatch(check -> check.finding() == Finding.BAD));
  }

  private boolean isWorker() {
    try {
      return FleetDirectory.open(fleet.data()).filter(FleetDirectory::isWorker).isPresent();
    } catch (WardenException damaged) {
      // The check of the directory reports this failure.
      return false;
    }
  }

  /** Whether a worker can connect to one of the members that it knows. */
  private Check gateways() {
    try {
      FleetDirectory here = FleetDirectory.open(fleet.data()).orElseThrow();
      return new Check(
          "gateways", true, "this worker reaches " + new MemberAddresses(here).requireGateway());
    } catch (WardenException e) {
      return new Check("gateways", false, OperatorWords.of(e));
    }
  }

  private static Check journal(JournalSpace.Health health) {
    Finding finding = health.durable() ? Finding.OK : health.usable() ? Finding.HINT : Finding.BAD;
    return new Check("journal", finding, health.text());
  }

  private static Check java() {
    int feature = Runtime.version().feature();
    return new Check(
        "java", feature == JAVA, "runs on %s, needs %d".formatted(Runtime.version(), JAVA));
  }

  private Check disk() {
    Path there = fleet.data();
    while (there != null && !Files.exists(there)) {
      there = there.getParent();
    }
    try {
      long free = there == null ? 0 : Files.getFileStore(there).getUsableSpace();
      return new Check(
          "disk",
          free >= MIN_FREE_BYTES,
          "%s%d MiB free, needs %d"
              .formatted(free >> 20 == 0 ? "no space: " : "", free >> 20, MIN_FREE_BYTES >> 20));
    } catch (IOException e) {
      return new Check("disk", false, RefusedException.reason(e));
    }
  }

  /** A check of the fleet's directory, which passes with the text {@code none} if there is none. */
  private Check ofDirectory(String name, String none, Function<FleetDirectory, Check> check) {
    try {
      return FleetDirectory.open(fleet.data()).map(check).orElse(new Check(name, true, none));
    } catch (WardenException e) {
      return new Check(name, false, OperatorWords.of(e));
    }
  }

  private static Check directory(FleetDirectory here) {
    String says = "%s; nodes on this machine: %d".formatted(here.fleet(), here.nodeIds().size());
    return Stream.concat(Stream.of(here.root()), here.nodeNames().stream().map(here::node))
        .flatMap(folder -> WriteProbe.of(folder).stream())
        .findFirst()
        .map(problem -> new Check("fleet", false, problem.text()))
        .orElse(new Check("fleet", true, says));
  }

  private Check settings() {
    Optional<String> problem = SettingsCheck.problem(fleet.data());
    return new Check("settings", problem.isEmpty(), problem.orElse("no wrong name or value"));
  }

  /** Whether each node still has the root key that it was admitted under. */
  private static Check root(FleetDirectory here) {
    here.nodeIds().keySet().forEach(here::rootPublicKeyFor);
    return new Check("root", true, here.rootPublicKey().id().shortForm());
  }

  /** Finds the keys that can make the nodes run code without a second signature. */
  private Check keys() {
    try {
      Optional<FleetDirectory> found = FleetDirectory.open(fleet.data());
      if (found.isEmpty()) {
        return new Check("keys", true, NONE);
      }
      FleetDirectory directory = found.get();
      List<String> alone =
          LoneKeys.in(
              new FleetLog(fleet.client(), directory.rootPublicKey(), _ -> {})
                  .about(List.of(LogExcerpt.KEYS)),
              directory.rootKey());
      return alone.isEmpty()
          ? new Check("keys", true, "no single key can make nodes run code")
          : new Check("keys", Finding.HINT, String.join("; ", alone));
    } catch (RefusedException e) {
      // Nodes that do not answer have a check of their own.
      return new Check("keys", true, "not known: " + OperatorWords.of(e));
    } catch (WardenException | VerificationException e) {
      return new Check("keys", false, OperatorWords.of(e));
    }
  }

  /** Checks when the certificates of this machine's nodes expire. */
  private Check certificates(FleetDirectory here) {
    List<NodeIdentity> nodes =
        here.nodeIds().keySet().stream()
            .map(here::identity)
            .sorted(Comparator.comparing(NodeIdentity::end))
            .toList();
    if (nodes.isEmpty()) {
      return new Check("certificates", true, NONE);
    }
    NodeIdentity first = nodes.getFirst();
    Instant now = InstantSource.system().instant();
    if (first.start().isAfter(now)) {
      return new Check(
          "certificates",
          false,
          "a node certificate is not valid before %s; check the clock%s"
              .formatted(first.start(), renewalAdvice()));
    }
    boolean due = first.isDue(now);
    return new Check(
        "certificates",
        !due,
        "the first node certificate expires at %s, the authority's at %s%s"
            .formatted(
                first.end(),
                first.authority().getNotAfter().toInstant(),
                due ? renewalAdvice() : ""));
  }

  private String renewalAdvice() {
    return Machine.of(fleet.data()).isPresent()
        ? "; the node renews it while it runs and reaches a machine with the authority's key"
        : "; a running node renews it within a minute, and a restart renews node certificates too";
  }

  /** The readiness that the running nodes report; it needs their journal. */
  private Check readiness() {
    Set<String> reasons = new LinkedHashSet<>();
    for (WardenState.NodeState node : LocalNodes.ready(fleet.data())) {
      try {
        var _ = fleet.nodes().local(node).json(NodesApi.GET_READINESS.at());
      } catch (RefusedException e) {
        reasons.add(OperatorWords.of(e));
      }
    }
    return new Check(
        "readiness",
        reasons.isEmpty(),
        reasons.isEmpty() ? "no running node refuses requests" : String.join("; ", reasons));
  }

  /**
   * Checks whether a node of this machine holds back new statements of the release log, and why.
   */
  private Check releases() {
    // Grouped by reason, which is usually the same on all nodes.
    Map<String, List<String>> waiting = new LinkedHashMap<>();
    for (WardenState.NodeState node : LocalNodes.ready(fleet.data())) {
      try {
        JsonNode report = fleet.nodes().local(node).json(ReleasesApi.LIST_WITNESSES.at());
        String why = Answers.facts(report, WitnessReportFacts.class).waitsFor();
        if (!why.isEmpty()) {
          waiting.computeIfAbsent(withAdvice(why), text -> new ArrayList<>()).add(node.name());
        }
      } catch (RefusedException e) {
        waiting.computeIfAbsent(OperatorWords.of(e), text -> new ArrayList<>()).add(node.name());
      }
    }
    return new Check(
        "releases",
        waiting.isEmpty(),
        waiting.isEmpty() ? "no release is waiting" : KubernetesReport.text(waiting));
  }

  /** Whether a node has found that the event log does not extend what it signed. */
  private Check checkpoints() {
    try {
      List<String> alarms =
          Answers.each(
                  Answers.items(ask(AuditApi.LIST_CHECKPOINTS.at())), CheckpointFacts.Alarm.class)
              .map(CheckpointFacts.Alarm::alarm)
              .filter(alarm -> !alarm.isEmpty())
              .toList();
      return alarms.isEmpty()
          ? new Check("checkpoints", true, "no node has raised an alarm")
          : new Check("checkpoints", false, alarms.getFirst() + " -> 'mycelium audit verify'");
    } catch (RefusedException | WardenException e) {
      // Nodes that do not answer have a check of their own.
      return new Check("checkpoints", true, "not known: " + OperatorWords.of(e));
    }
  }

  /** The fleet's list of problems. */
  private List<Check> problems() {
    List<Problem> all;
    try {
      all = ProblemReport.ask(fleet.client());
    } catch (RefusedException | WardenException e) {
      return List.of(new Check("problems", true, "not known: " + OperatorWords.of(e)));
    }
    Instant now = InstantSource.system().instant();
    List<Check> checks =
        Stream.concat(
                all.stream()
                    .limit(ProblemReport.MAX_SHOWN)
                    .map(each -> ProblemReport.headline(each, now) + " -> " + each.remedy()),
                ProblemReport.rest(all).stream())
            .map(says -> new Check("problems", Finding.PROBLEM, says))
            .toList();
    return checks.isEmpty() ? List.of(new Check("problems", true, "the fleet has none")) : checks;
  }

  /** The checks of Kubernetes and of the confinement of programs. */
  private List<Check> capabilities() {
    KubernetesReport kubernetes = new KubernetesReport();
    ConfinementReport programs = new ConfinementReport();
    for (WardenState.NodeState node : LocalNodes.ready(fleet.data())) {
      try {
        NodeFacts.Capabilities facts =
            ListedNode.described(fleet.nodes().local(node), node.node())
                .facts(NodeFacts.Capabilities.class);
        kubernetes.add(node.name(), facts);
        programs.add(node.name(), facts);
      } catch (RefusedException e) {
        kubernetes.add(node.name(), "not known: " + OperatorWords.of(e));
        programs.add(node.name(), "not known: " + OperatorWords.of(e));
      }
    }
    return List.of(
        new Check(
            "kubernetes", finding(kubernetes.isFailing(), kubernetes.isOff()), kubernetes.text()),
        check(programs));
  }

  private Check programsOfWorker() {
    FleetDirectory here = FleetDirectory.open(fleet.data()).orElseThrow();
    ConfinementReport programs = new ConfinementReport();
    for (WardenState.NodeState node : LocalNodes.ready(fleet.data())) {
      SandboxNotes.remedy(here, node.name())
          .ifPresentOrElse(
              remedy -> programs.add(node.name(), remedy, ""),
              () -> programs.add(node.name(), "not reported"));
    }
    return check(programs);
  }

  /** A missing sandbox is only a hint, since a machine may run nothing but Java components. */
  private Check check(ConfinementReport programs) {
    if (programs.isEmpty()) {
      SandboxCheck.ofMachine(fleet.data())
          .ifPresent(remedy -> programs.add("this machine", remedy, ""));
    }
    return new Check("programs", finding(false, programs.isOpen()), programs.text());
  }

  private static Finding finding(boolean bad, boolean hint) {
    return bad ? Finding.BAD : hint ? Finding.HINT : Finding.OK;
  }

  static String withAdvice(String why) {
    return ReleaseAdvice.in(why).map(advice -> why + " -> " + advice).orElse(why);
  }

  private Check nodes() {
    Optional<WardenClient> warden = WardenClient.find(fleet.data());
    List<WardenState.NodeState> orphans = OrphanNodes.of(fleet.data()).nodes();
    if (!orphans.isEmpty()) {
      return new Check(
          "nodes",
          false,
          ("the warden has died; %d nodes run without it and refuse anything that needs the"
                      + " journal; 'mycelium")
                  .formatted(orphans.size())
              + " up' starts a new warden");
    }
    if (warden.isEmpty()) {
      return new Check("nodes", true, "the fleet is down; start it with 'mycelium up'");
    }
    List<String> notReady =
        warden.get().nodes().stream()
            .filter(node -> !node.isReady() || !node.isRunning())
            .map(node -> withAdvice(LocalNodes.standing(fleet.data(), node, fleet.isWorker())))
            .toList();
    int all = warden.get().state().nodes().size();
    String says =
        notReady.isEmpty()
            ? "%s started on this machine (the limit is %d)"
                .formatted(
                    all == 1 ? "1 node has" : "all " + all + " nodes have",
                    FleetDirectory.MAX_NODES)
            : String.join(", ", notReady);
    return new Check("nodes", notReady.isEmpty(), says);
  }
}
