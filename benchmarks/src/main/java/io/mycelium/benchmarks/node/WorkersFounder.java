package io.mycelium.benchmarks.node;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.benchmarks.fixture.HttpLoad;
import io.mycelium.benchmarks.fixture.LoopbackMachines;
import io.mycelium.cli.Verbs;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.client.FleetClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.fleet.routes.TasksApi.ResidentBody;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import picocli.CommandLine;

/** The only member of {@link WorkersBench}, with two versions of the component {@code empty}. */
record WorkersFounder(FleetDirectory directory, FleetMember member, FleetClient client) {
  /** The published versions, the older first. */
  static final List<String> VERSIONS = List.of("1.0.0", "1.0.1");

  /** The longest wait for any state of the fleet. */
  static final Duration LIMIT = Duration.ofMinutes(5);

  private static final String RESIDENT = "everywhere";
  private static final int BATCH = 256;

  /** Each question is work for the member that is being measured. */
  private static final Duration ASK_EVERY = Duration.ofSeconds(1);

  /** Founds the fleet on the embedded journal, and publishes. */
  static WorkersFounder start(
      LoopbackMachines machines, Supplier<CommandLine> program, Path work, EmptyBundle empty)
      throws IOException, InterruptedException {
    Path data = machines.found();
    Verbs verbs = new Verbs(program, data);
    String key = work.resolve("publisher").toString();
    run(verbs, "keys", "generate", key);
    run(verbs, "release", "delegate", EmptyBundle.COMPONENT, key + ".pub");
    for (String version : VERSIONS) {
      Path prepared = work.resolve(version);
      empty.copy(prepared, version, version.getBytes(StandardCharsets.UTF_8));
      String bundle = prepared + ".bundle";
      run(verbs, "bundle", "create", prepared.toString(), "--key", key + ".key", "-o", bundle);
      run(verbs, "release", "publish", bundle, "--key", key + ".key");
    }
    FleetDirectory directory = FleetDirectory.open(data).orElseThrow();
    FleetMember member =
        FleetMember.readCopy(directory.node(directory.nodeNames().getFirst())).getFirst();
    String pin =
        AuthorityPin.digestOf(IdentityFiles.loadAuthorityCertificate(directory.authority()));
    return new WorkersFounder(
        directory,
        member,
        FleetClient.of(List.of(URI.create(member.api())), directory.client().token(), pin));
  }

  private static void run(Verbs verbs, String... verb) {
    Verbs.Ended ended = verbs.execute(List.of(verb));
    if (ended.code() != 0) {
      throw new RunFailedException(ended.toString());
    }
  }

  /** How many nodes {@code get nodes} shows as up. */
  long nodesUp() {
    return client
        .list(ResourceKind.NODES, Map.of())
        .filter(node -> node.text("state").equals("up"))
        .count();
  }

  /** Waits until exactly so many nodes are up. */
  void awaitNodes(int count) {
    await(count + " nodes up", this::nodesUp, up -> up == count);
  }

  /** Adds or replaces the resident of the hosted workers. */
  void setResident(String version) {
    var _ =
        client
            .api()
            .send(
                TasksApi.ADD_RESIDENT
                    .at()
                    .body(
                        new ResidentBody(
                            RESIDENT,
                            "zone=" + HostedWorker.ZONE,
                            true,
                            EmptyBundle.COMPONENT,
                            VersionRange.exactly(Version.parse(version)).toString(),
                            EmptyBundle.OPERATION,
                            new byte[1],
                            null,
                            Map.of(),
                            BATCH)));
  }

  /** Waits until the resident runs in this version on so many nodes. */
  void awaitResident(String version, int count) {
    await(
        "the resident on %d workers".formatted(count),
        () ->
            client
                .api()
                .send(ResourcesApi.one(ResourceKind.RESIDENTS, RESIDENT))
                .as(ResidentStatusFacts.Summary.class)
                .tasks()
                .stream()
                .filter(task -> task.state().equals("running") && task.version().equals(version))
                .count(),
        running -> running == count);
  }

  /** Removes the resident, and waits for the end of its tasks. */
  void removeResident() {
    var _ = client.api().send(TasksApi.REMOVE_RESIDENT.at(RESIDENT));
    await("no resident", () -> client.list(ResourceKind.RESIDENTS, Map.of()).count(), n -> n == 0);
  }

  /** A member that is starting or overloaded refuses questions, so they are repeated. */
  static void await(String what, LongSupplier count, LongPredicate done) {
    Deadline deadline = Deadline.after(LIMIT);
    String last = "";
    while (!deadline.isOver()) {
      try {
        long now = count.getAsLong();
        if (done.test(now)) {
          return;
        }
        last = Long.toString(now);
      } catch (RefusedException e) {
        last = String.valueOf(e.getMessage());
      }
      HttpLoad.pause(ASK_EVERY);
    }
    throw new RunFailedException(
        "waited %d s for %s; the last answer was %s".formatted(LIMIT.toSeconds(), what, last));
  }
}
