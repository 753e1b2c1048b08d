package io.mycelium.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.componentaudit.ComponentAuditActor;
import io.mycelium.actors.job.ItemPage;
import io.mycelium.actors.job.ItemPageActor;
import io.mycelium.actors.job.ItemPageCommand;
import io.mycelium.actors.job.JobReply;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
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

/** The requests to key-value stores, tokens, the release log, audit logs and item pages. */
record StoreWorkload(World world) {
  /** The one key-value store; its keys are the names of the components. */
  static final String STORE = "app";

  /** Writes a key with the version that a read has given, in the name of a node that watches. */
  void put(Step step) {
    List<NodeProcess> ready = world.cluster.ready();
    if (ready.isEmpty()) {
      return;
    }
    NodeProcess node = ready.get(step.number() % ready.size());
    KeyValueWriter writer = new KeyValueWriter(node.machine.id, node.incarnation.get());
    node.afterMs(0, () -> watch(node));
    world.clients.<KeyValueCommand, KeyValueReply>ask(
        KeyValueActor.KEY,
        STORE,
        to -> new KeyValueCommand.Get(step.subject(), to),
        reply -> {
          List<KeyValueEntry> found = ((KeyValueReply.Found) reply).entry();
          put(step, found.isEmpty() ? 0 : found.getFirst().version(), writer);
        });
  }

  private void put(Step step, long expected, KeyValueWriter writer) {
    byte[] value = step.toString().getBytes(UTF_8);
    world.clients.<KeyValueCommand, KeyValueReply>ask(
        KeyValueActor.KEY,
        STORE,
        to -> new KeyValueCommand.Put(step.subject(), value, expected, writer, Workload.CAUSE, to),
        reply -> {
          if (reply instanceof KeyValueReply.Written(long version)) {
            world.stores.acknowledged("key-value.put", StoreChecks.text(value), version);
          }
        });
  }

  private static void watch(NodeProcess node) {
    if (node.watched == null) {
      Map<String, String> seen = new HashMap<>();
      node.watched = seen;
      node.spawn(
          KeyValueWatch.create(
              command -> node.tell(KeyValueActor.KEY, STORE, command),
              "",
              entry -> seen.put(entry.key(), StoreChecks.text(entry.value()))));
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

  void statement(Step step) {
    byte[] statement = SimulatedReleases.statement(step.subject() + step.number());
    world.clients.<ReleaseLogCommand, ReleaseLogReply>ask(
        ReleaseLogActor.KEY,
        ReleaseLogActor.ID,
        to -> new ReleaseLogCommand.Append(statement, Workload.CAUSE, to),
        reply ->
            world.stores.acknowledged(
                "release-log.appended",
                StoreChecks.text(statement),
                reply instanceof ReleaseLogReply.Appended is ? is.index() : 0));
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
