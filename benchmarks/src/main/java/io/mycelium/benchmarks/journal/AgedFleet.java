package io.mycelium.benchmarks.journal;

import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.release.ReleaseLogActor;
import io.mycelium.actors.release.ReleaseLogEvent;
import io.mycelium.api.KeyValueStore;
import io.mycelium.api.NodeId;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.benchmarks.fixture.GeneratedFleet;
import io.mycelium.benchmarks.release.ReleaseLogBench;
import io.mycelium.cli.startup.EmptyBundle;
import io.mycelium.cli.startup.RunFailedException;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.join.Roster;
import io.mycelium.machine.journal.FleetStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes the past of a stopped fleet into its journal, with the product's own events and
 * signatures.
 */
record AgedFleet(FleetDirectory fleet, Age age, EmptyBundle empty, Consumer<String> progress) {
  private static final int EVENTS_OF_TASK = 6;
  private static final int BATCH = 200;

  /** How much a fleet has done. */
  record Age(int events, int publications, int workers, int keys) {
    /** Ten years. */
    static final Age FULL = new Age(5_000_000, 100_000, 10_000, 50_000);

    Age times(double share) {
      return new Age(
          (int) (events * share),
          (int) (publications * share),
          (int) (workers * share),
          (int) (keys * share));
    }

    int tasks() {
      return events / EVENTS_OF_TASK;
    }
  }

  /** Writes all of the past; {@code work} takes temporary files. */
  void write(Path work) throws IOException {
    try (FleetStore store = FleetStore.open(fleet.root())) {
      GeneratedFleet log = new GeneratedFleet(store);
      workers(log, new Roster(store.records(), _ -> false));
      keys(log);
      publications(log, JournalAudit.releases(store.reader(), fleet.rootPublicKey()), work);
      log.runOn(node(), 0, age.tasks(), progress);
    }
  }

  /** Writes the tasks that are not old enough to be sealed. */
  void writeRecent(int tasks) {
    try (FleetStore store = FleetStore.open(fleet.root())) {
      new GeneratedFleet(store).runOn(node(), age.tasks(), tasks, progress);
    }
  }

  private NodeId node() {
    return new NodeId(fleet.identity(fleet.nodeNames().getFirst()).nodeId());
  }

  private void workers(GeneratedFleet log, Roster roster) {
    progress.accept(age.workers() + " workers come and go");
    for (int number = 0; number < age.workers(); number++) {
      NodeId id = GeneratedFleet.node(number);
      FleetMember worker =
          new FleetMember(
              "spot-" + number, id.value(), "", "", false, false, true, "", false, 0, false, false);
      roster.register(worker);
      if (!roster.depart(worker)) {
        throw new RunFailedException(worker.name() + " has not departed");
      }
      log.passThrough(id);
      if (number % BATCH == 0) {
        log.flush();
      }
    }
    log.flush();
  }

  private void keys(GeneratedFleet log) {
    progress.accept(age.keys() + " keys are written and deleted");
    String store = KeyValueActor.KEY.name() + "|" + EmptyBundle.COMPONENT;
    for (int number = 0; number < age.keys(); number++) {
      int oldest = number - KeyValueStore.MAX_KEYS;
      if (oldest >= 0) {
        log.add(store, KeyValueActor.EVENTS, new KeyValueEvent.Forgotten("key-" + oldest));
      }
      long version = 1 + 2L * number;
      log.add(
          store,
          KeyValueActor.EVENTS,
          new KeyValueEvent.Put("key-" + number, new byte[64], version));
      log.add(store, KeyValueActor.EVENTS, new KeyValueEvent.Deleted("key-" + number, version + 1));
      if (number % BATCH == 0) {
        log.flush();
      }
    }
    log.flush();
  }

  private void publications(GeneratedFleet log, ReleaseLog known, Path work) throws IOException {
    String entity = ReleaseLogActor.KEY.name() + "|" + ReleaseLogActor.ID;
    log.resume(entity);
    SigningKey root = KeyFiles.readPrivate(fleet.root().resolve("root.key"));
    SigningKey publisher = SigningKey.generate(new SecureRandom());
    var delegation =
        new ReleaseStatement.Delegate(new NamePattern("acme.*"), publisher.publicKeys());
    MerkleRange tree = new MerkleRange(0);
    tree.addLeaf(root.publicKeys().encoded());
    known.entriesFrom(1).forEach(entry -> tree.addLeaf(entry.signed().cose()));
    Consumer<SignedStatement> append =
        statement -> {
          tree.addLeaf(statement.cose());
          log.add(
              entity,
              ReleaseLogActor.EVENTS,
              new ReleaseLogEvent.Appended(tree.end() - 1, tree.root(), statement.cose()));
        };
    append.accept(SignedStatement.sign(delegation, root.id(), root));
    for (int from = 0; from < age.publications(); from += BATCH) {
      IntStream.range(from, Math.min(from + BATCH, age.publications()))
          .parallel()
          .mapToObj(number -> publication(number, publisher, root.id(), work))
          .forEachOrdered(append);
      log.flush();
      if (from % 10_000 == 0) {
        progress.accept("%d of %d publications".formatted(from, age.publications()));
      }
    }
    log.flush();
  }

  private SignedStatement publication(int number, SigningKey key, KeyId log, Path work) {
    try {
      return ReleaseLogBench.publication(
          empty.prepared(), number, key, log, work.resolve(number + ".bundle"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
