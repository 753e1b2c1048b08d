package io.mycelium.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemPageCommand;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueWatch;
import io.mycelium.actors.keyvalue.KeyValueWriter;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogCommand;
import io.mycelium.actors.release.ReleaseLogReply;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenCommand;
import io.mycelium.actors.token.TokenHash;
import io.mycelium.actors.token.TokenReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** The requests to key-value stores, tokens, the release log, audit logs and item pages. */
record StoreWorkload(World world) {
  /** The one key-value store; its keys are the names of the components. */
  static final String STORE = "app";

  private static final int SWAPS = 12;

  /** Writes a key with the version that a read has given, in the name of a node that watches. */
  void put(Step step) {
    write(step, step.number(), step.toString(), () -> {});
  }

  /** Two nodes compete for a key during the step; each third write deletes it. */
  void swap(Step step) {
    swap(step, 0, 0);
    swap(step, 1, 0);
  }

  private void swap(Step step, int client, int round) {
    if (round < SWAPS) {
      write(
          step,
          step.number() + client,
          (round + client) % 3 == 2 ? "" : "%s %d %d".formatted(step, client, round),
          () -> world.time.afterMs(step.forMs() / SWAPS, () -> swap(step, client, round + 1)));
    }
  }

  private void write(Step step, int member, String value, Runnable then) {
    List<NodeProcess> ready = world.cluster.ready();
    if (ready.isEmpty()) {
      return;
    }
    NodeProcess node = ready.get(member % ready.size());
    KeyValueWriter writer = new KeyValueWriter(node.machine.id, node.incarnation.get());
    node.afterMs(0, () -> watch(node));
    world.values.get(
        step.subject(),
        version ->
            world.values.write(step.subject(), value.getBytes(UTF_8), version, writer, then));
  }

  private static void watch(NodeProcess node) {
    if (node.watched == null) {
      Map<String, String> seen = new HashMap<>();
      node.watched = seen;
      node.spawn(
          KeyValueWatch.create(
              command -> node.tell(KeyValueActor.KEY, STORE, command),
              "",
              entry ->
                  seen.compute(
                      entry.key(),
                      (_, _) -> entry.deleted() ? null : StoreChecks.text(entry.value()))));
    }
  }

  /** Creates a token; every other one is revoked at the end of the step. */
  void token(Step step) {
    String id = Workload.idOf(step);
    merge(List.of(new TokenHash(id, "ADMIN", id)), List.of(), id);
    if (step.number() % 2 == 0) {
      world.time.afterMs(step.forMs(), () -> merge(List.of(), List.of(id), id));
    }
  }

  private void merge(List<TokenHash> tokens, List<String> revoked, String hash) {
    world.clients.<TokenCommand, TokenReply>ask(
        TokenActor.KEY,
        TokenActor.ID,
        to -> new TokenCommand.Merge(tokens, revoked, -1, Workload.CAUSE, to),
        reply -> {
          boolean valid =
              ((TokenReply.Current) reply)
                  .tokens().stream().anyMatch(token -> token.sha256().equals(hash));
          world.stores.acknowledged(
              valid && revoked.isEmpty() ? "token.created" : "token.revoked", hash, 0);
        });
  }

  /** Appends a statement of the first root, which only its successor may keep out. */
  void statement(Step step) {
    append(SimulatedReleases.statement(step.subject() + step.number()), true, () -> {});
  }

  /** Replaces the root; then only the statements of the new one may count. */
  void rotateRoot(Step step) {
    String name = Workload.idOf(step);
    append(
        SimulatedReleases.rotation(),
        false,
        () -> {
          append(SimulatedReleases.statement(name, SimulatedReleases.NEXT_ROOT), false, () -> {});
          world.clients.<ReleaseLogCommand, ReleaseLogReply>ask(
              ReleaseLogActor.KEY,
              ReleaseLogActor.ID,
              appending(SimulatedReleases.statement(name + "-late")),
              reply ->
                  world.safety.require(
                      reply instanceof ReleaseLogReply.Refused,
                      SecretRotation.INVARIANT,
                      () -> "the release log takes a statement of the old root"));
        });
  }

  private void append(byte[] statement, boolean isOfFirstRoot, Runnable then) {
    world.clients.ask(
        ReleaseLogActor.KEY,
        ReleaseLogActor.ID,
        appending(statement),
        reply -> {
          if (reply instanceof ReleaseLogReply.Appended is) {
            world.stores.acknowledged(
                "release-log.appended", StoreChecks.text(statement), is.index());
            then.run();
          } else {
            world.safety.require(
                isOfFirstRoot
                    && world
                        .stores
                        .contents("ReleaseLog|" + ReleaseLogActor.ID)
                        .containsValue(StoreChecks.text(SimulatedReleases.rotation())),
                SecretRotation.INVARIANT,
                () -> "the release log refuses a statement of its root: " + reply);
          }
        });
  }

  private static Function<ActorRef<ReleaseLogReply>, ReleaseLogCommand> appending(
      byte[] statement) {
    return to -> new ReleaseLogCommand.Append(statement, Workload.CAUSE, to);
  }

  /** Appends up to three events at once, so that they share a write. */
  void audit(Step step) {
    for (int each = 0; each <= step.number() % 3; each++) {
      String type = Workload.idOf(step) + "-" + each;
      ComponentAuditActor.Recorded event = new ComponentAuditActor.Recorded(type, 1, new byte[0]);
      world.clients.<ComponentAuditActor.Command, ComponentAuditActor.Appended>ask(
          ComponentAuditActor.KEY,
          step.subject(),
          to -> new ComponentAuditActor.Command.Append(event, to),
          reply ->
              world.stores.acknowledged(
                  "component-audit.recorded", type + " " + reply.number(), 0));
    }
  }

  void itemPage(Step step) {
    ItemPage page =
        new ItemPage(List.of(new ItemPage.Item(step.subject() + step.number(), null, List.of())));
    String id = ItemPageActor.digest(page).hex();
    world.clients.<ItemPageCommand, JobReply>ask(
        ItemPageActor.KEY,
        id,
        to -> new ItemPageCommand.Store(page, false, Workload.CAUSE, to),
        _ -> world.stores.acknowledged("job.item-page", "ItemPage|" + id, 0));
  }
}
