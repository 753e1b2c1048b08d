package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.fleet.FleetEvent;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.instance.ComponentActor;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenEvent;
import io.mycelium.actors.token.TokenHash;
import io.mycelium.actors.token.TokenState;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.Version;
import io.mycelium.audit.retention.Retained;
import io.mycelium.runtime.lifecycle.ComponentEvent;
import io.mycelium.runtime.lifecycle.InstanceId;
import io.mycelium.runtime.lifecycle.Lease;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which entities a removal keeps, whatever the store. */
final class SealedRemovalTest {
  private H2Log h2;
  private SignedLog log;

  @BeforeEach
  void start(@TempDir Path journal, @TempDir Path node) {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  @Test
  void endedJob_staysWhole_whileItOrOneOfItsTasksIsNeeded() throws IOException {
    List<String> needed = List.of("awaited", "before", "followed", "planned", "recent", "retried");
    for (String job : Stream.concat(needed.stream(), Stream.of("unused")).toList()) {
      submit(job, Scheduling.NONE);
      log.run("job." + job + ".1");
      log.begin("job." + job + ".2");
      end(job);
      if (!List.of("recent", "retried").contains(job)) {
        log.end("job." + job + ".2");
      }
    }
    Scheduling waiting = after("job.awaited.1", "before");
    log.append(
        "waiting",
        new TaskEvent.Submitted(
            new TaskId("waiting"), body(waiting), Envelope.GENESIS, SignedLog.CAUSE));
    submit("open", after("job.planned.1", "followed"));
    log.seal(LogSealer.FILE_BYTES);
    log.end("job.recent.2");

    assertThat(log.free()).as("the unused job and its tasks").isEqualTo(3);
    assertThat(ids("Job|")).containsAll(needed).doesNotContain("unused");

    log.end("job.retried.2");
    log.append("waiting", new TaskEvent.Cancelled(0, "no"));
    end("open");
    for (int round = 0; round < 2; round++) {
      log.seal(LogSealer.FILE_BYTES);
      var _ = log.free();
      assertThat(ids("Task|job.")).allMatch(item -> ids("Job|").contains(item.split("\\.", 2)[0]));
    }
    assertThat(ids("")).containsExactly(SealLog.ID);
  }

  /** Otherwise the result that the rerun has replaced would be reused again. */
  @Test
  void awaitedStep_keepsItsRerun() throws IOException {
    String replaced = TaskOrigin.Step.idOf(Envelope.GENESIS, 1).value();
    String rerun = TaskOrigin.Step.idOf(Envelope.GENESIS, 2).value();
    log.run(replaced);
    log.run(rerun);
    log.append(
        "waiting",
        new TaskEvent.Submitted(
            new TaskId("waiting"),
            body(after(replaced, "before")),
            Envelope.GENESIS,
            SignedLog.CAUSE));
    log.seal(LogSealer.FILE_BYTES);

    assertThat(log.free()).isZero();
    assertThat(ids("Task|")).contains(replaced, rerun);
  }

  /** The slot would answer a new task of the same id with the outcome of the earlier one. */
  @ParameterizedTest
  @ValueSource(strings = {"released", "expired", "open"})
  void item_underASharedLease_staysWhileItsSlotIsLoaded(String end) throws IOException {
    NodeId node = new NodeId("a".repeat(64));
    ComponentId tool = new ComponentId("tool");
    Version version = Version.parse("1.0.0");
    String instance = "Component|" + new InstanceId(node, tool);
    Lease own = new Lease(new TaskId("job.a.1"), 1, node, tool, version, 1, 1, 1);
    Lease shared = own.of(LeaseHolder.shared("1"));
    log.write(
        FleetSupervisor.KEY.name() + "|" + FleetSupervisor.ID,
        FleetSupervisor.EVENTS,
        List.of(new FleetEvent.NodeJoined(node, 1, NodeKind.RHIZOMORPH, 1)));
    log.write(
        instance,
        ComponentActor.EVENTS,
        List.of(
            new ComponentEvent.Registered(1),
            new ComponentEvent.DiscoveryStarted(version, Envelope.GENESIS, 1),
            new ComponentEvent.LoadStarted(version, 1, Envelope.GENESIS, 1),
            new ComponentEvent.SlotActivated(1, 1, 1),
            new ComponentEvent.LeaseGranted(shared)));
    log.begin("job.a.1");
    log.append("job.a.1", new TaskEvent.Running(1, List.of(own)));
    log.end("job.a.1");
    log.run("job.elsewhere.1");
    log.seal(LogSealer.FILE_BYTES);
    if (!end.equals("open")) {
      ComponentEvent last =
          end.equals("released")
              ? new ComponentEvent.SharedLeaseReleased(shared, List.of(own.holder()))
              : new ComponentEvent.LeaseExpired(shared, 30_000);
      log.write(instance, ComponentActor.EVENTS, List.of(last));
    }

    var _ = log.free();

    assertThat(ids("Task|")).containsExactly("job.a.1");
  }

  @Test
  void endedLogins_andTheProgressOfWebhooks_leaveTheJournal() throws IOException {
    String tokens = "Tokens|api";
    List<TokenEvent> events = new ArrayList<>();
    events.add(new TokenEvent.Created("ci", "OPERATOR", "kept", List.of(), null));
    events.add(new TokenEvent.Revoked("stolen", "refused"));
    for (int login = 0; login < 60; login++) {
      events.add(new TokenEvent.Created("oidc:ada", "VIEWER", "" + login, List.of(), log.now()));
      events.add(new TokenEvent.Expired("oidc:ada", "" + login));
    }
    log.write(tokens, TokenActor.EVENTS, events);
    for (String store : List.of("webhooks", "ports", "notices")) {
      log.write("KeyValue|core:" + store, KeyValueActor.EVENTS, SealingContract.puts(1, 120));
    }
    log.seal(LogSealer.FILE_BYTES);
    var _ = log.free();

    assertThat(
            Stream.of(
                tokens, "KeyValue|core:webhooks", "KeyValue|core:ports", "KeyValue|core:notices"))
        .map(id -> h2.store().reader().events(id, 1, 200, 200).size())
        .containsExactly(2, 2, 2, 120);
    TokenState base =
        Retained.start(
                h2.store().reader(), tokens, new TokenState(List.of(), Set.of(), List.of(), 0))
            .state();
    assertThat(base.valid()).map(TokenHash::name).containsExactly("ci");
    assertThat(base.revoked()).containsExactly("refused");
    assertThat(log.verify().fault()).isNull();
  }

  private List<String> ids(String prefix) {
    return h2.store().reader().persistenceIds(prefix, "", 100).stream()
        .map(id -> id.substring(prefix.length()))
        .toList();
  }

  private static Scheduling after(String task, String job) {
    return new Scheduling(0, 0, null, List.of(new TaskId(task)), 0, List.of()).withAfterJob(job);
  }

  private static NetworkTask body(Scheduling options) {
    NetworkTask task = ((TaskEvent.Submitted) SignedLog.submitted("any")).body();
    return task.with(task.work().with(options));
  }

  private void submit(String job, Scheduling options) {
    JobPlan plan = new JobPlan(body(options), List.of(new JobPlan.Page(Envelope.GENESIS, 2, 0)), 2);
    var first = new JobEvent.Submitted(plan, new Submitter("ada", "OPERATOR", ""), log.now());
    log.write("Job|" + job, JobActor.EVENTS, List.of(first));
  }

  private void end(String job) {
    log.write(
        "Job|" + job,
        JobActor.EVENTS,
        List.of(new JobEvent.ItemsEnded(List.of(0, 1), List.of()), new JobEvent.Ended()));
  }
}
