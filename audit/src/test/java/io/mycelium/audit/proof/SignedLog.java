package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.event.HybridTime;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.api.VersionRange;
import io.mycelium.audit.sealing.SealedRemoval;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.NewEvent;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.event.Openness;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A store with real tasks, and one node that signs it. Each event takes a second of its clock. */
public final class SignedLog {
  static final Cause CAUSE = Cause.of("olga", "test");

  private static final Instant START = Instant.parse("2026-03-01T12:00:00Z");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final SigningKey ROOT = SigningKey.generate(RANDOM);
  private static final FleetAuthority AUTHORITY = FleetAuthority.create("test", START, RANDOM);

  public static final NodeKey KEY = keyOf(AUTHORITY);
  public static final FleetTrust TRUST =
      new FleetTrust(
          "test",
          ROOT.publicKeys(),
          AUTHORITY.certificate(),
          FleetTrust.endorse(AUTHORITY.certificate(), ROOT));

  private final JournalStore store;
  private final Path folder;
  private final CheckpointSigner signer;
  private Instant now = START;

  /** What exports hold beyond the log. */
  ExportAnnex annex = ExportAnnex.NONE;

  /** {@code folder} is the node's directory, and holds exports and archives. */
  public SignedLog(JournalStore store, Path folder) {
    this.store = store;
    this.folder = folder;
    this.signer = restartedSigner();
  }

  static FleetAuthority otherAuthority() {
    return FleetAuthority.create("test", START, RANDOM);
  }

  static NodeKey keyOf(FleetAuthority authority) {
    KeyPair keys = FleetAuthority.newKeyPair(RANDOM);
    var certificate = authority.admit(keys.getPublic(), "127.0.0.1", START, RANDOM);
    return NodeKey.of(
        new NodeIdentity("test", keys.getPrivate(), certificate, authority.certificate()));
  }

  /** The time of the next event. */
  public Instant now() {
    return now;
  }

  public CheckpointSigner signer() {
    return signer;
  }

  CheckpointSigner restartedSigner() {
    return signerOf(store.reader());
  }

  CheckpointSigner signerOf(JournalReader journal) {
    SealedJournal whole = new SealedJournal(journal, new SealLog(journal), sealed(), Instant.MAX);
    return new CheckpointSigner(whole, () -> TRUST, folder, KEY, this::now);
  }

  private SealedFiles sealed() {
    return SealedFiles.in(List.of(folder.resolve("archive")));
  }

  /** Signs the log, and seals all of it into files of about this size. */
  public void seal(long fileBytes) throws IOException {
    signer.sign();
    now = now.plusSeconds(1);
    new LogSealer(proof(), store.events(), fileBytes).sealBefore(now, keeper(), _ -> {});
    now = now.plusSeconds(1);
  }

  LogSealer.Keeper keeper() {
    return new LogSealer.Keeper() {
      @Override
      public Path draft() {
        return folder.resolve("draft");
      }

      @Override
      public void keep(Path draft, SealEvent.Seal seal) throws IOException {
        Files.copy(
            draft,
            Files.createDirectories(folder.resolve("archive")).resolve(seal.name()),
            StandardCopyOption.REPLACE_EXISTING);
      }
    };
  }

  /** Removes the sealed events; returns how many entities are gone. */
  public long free() {
    long through = SealLog.sealedIndex(store.reader());
    return new SealedRemoval(store.reader(), store.removal(), through, _ -> Stream.empty()).run();
  }

  /** Appends events of any entity in one write. */
  public <E> void write(String id, EventCodec<E> codec, List<? extends E> events) {
    write(id, codec, events, CAUSE);
  }

  /** The same with a cause. */
  public <E> void write(String id, EventCodec<E> codec, List<? extends E> events, Cause cause) {
    Audited<String> head =
        store
            .reader()
            .last(id)
            .map(row -> Audited.at(row.envelope(), ""))
            .orElse(Audited.empty(id, ""));
    List<NewEvent> rows = new ArrayList<>();
    Openness change = Openness.UNCHANGED;
    for (E event : events) {
      Envelope next = head.seal(codec.encode(event), HybridTime.next(now, head.time()), 1, cause);
      rows.add(NewEvent.sealed(next, "envelope"));
      head = Audited.at(next, "");
      Openness said = codec.openness(next.payload());
      change = said == Openness.UNCHANGED ? change : said;
    }
    store.events().append(rows, change).join();
    now = now.plusSeconds(1);
  }

  /** The log with its seals and checkpoints. */
  public JournalProof proof() {
    return proof(store.reader());
  }

  JournalProof proof(JournalReader journal) {
    Witnesses node =
        () ->
            new Witnesses.Collected(
                List.of(CheckpointFile.shown(folder, KEY)), List.of(folder), List.of());
    return new JournalProof(
        journal,
        folder.resolve("archive"),
        new SealLog(journal),
        sealed(),
        () -> TRUST,
        KEY,
        node,
        this::now,
        () -> annex);
  }

  Verdict verify() {
    return proof().verdict(false, _ -> {});
  }

  Path export(ExportOrder order) throws IOException {
    Path file = Files.createTempFile(folder, "log", ".export");
    try (OutputStream out = Files.newOutputStream(file)) {
      proof().export(order).writeTo(out);
    }
    return file;
  }

  Path export() throws IOException {
    return export(new ExportOrder(ExportOrder.Format.NATIVE, null, null, false));
  }

  List<StoredRow> feed() {
    return store.reader().eventsAfter(0, JournalReader.MAX_LIMIT);
  }

  List<StoredRow> rows(String task) {
    return store.reader().events(TaskRows.PREFIX + task, 1, Long.MAX_VALUE, 100);
  }

  /** A whole task of three events. */
  public void run(String task) {
    begin(task);
    end(task);
  }

  /** Many tasks that are cancelled at once, written together. */
  void runMany(int count) {
    List<CompletableFuture<?>> writes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Audited<String> head = Audited.empty(TaskRows.PREFIX + "many-" + i, "");
      List<NewEvent> events = new ArrayList<>();
      for (TaskEvent event : List.of(submitted("many-" + i), new TaskEvent.Cancelled(0, "no"))) {
        Envelope next = sealed(head, event);
        events.add(NewEvent.sealed(next, "envelope"));
        head = Audited.at(next, "");
      }
      writes.add(store.events().append(events, Openness.CLOSED));
      if (writes.size() == 100) {
        writes.forEach(CompletableFuture::join);
        writes.clear();
      }
    }
    writes.forEach(CompletableFuture::join);
    now = now.plusSeconds(1);
  }

  static TaskEvent submitted(String task, TaskId... after) {
    byte[] input = ("input of " + task).getBytes(UTF_8);
    Work work =
        new Work("o", input, Work.Requirements.NONE, new Work.OnCutOff.Stop(), Duration.ofHours(1))
            .with(new Scheduling(0, 0, null, List.of(after), 0, List.of()));
    var body = new NetworkTask.RunComponent(new ComponentId("c"), VersionRange.ANY, work);
    return new TaskEvent.Submitted(new TaskId(task), body, Digest.of(input), CAUSE);
  }

  private Envelope sealed(Audited<String> head, TaskEvent event) {
    return head.seal(TaskActor.EVENTS.encode(event), HybridTime.next(now, head.time()), 1, CAUSE);
  }

  void begin(String task) {
    append(task, submitted(task));
    append(task, new TaskEvent.Placed(1, new NodeId("a".repeat(64)), 1, List.of()));
  }

  void end(String task) {
    append(task, new TaskEvent.Cancelled(1, "cancelled by olga"));
  }

  void append(String task, TaskEvent event) {
    List<StoredRow> rows = rows(task);
    Audited<String> head =
        rows.isEmpty()
            ? Audited.empty(TaskRows.PREFIX + task, "")
            : Audited.at(rows.getLast().envelope(), "");
    Envelope next = sealed(head, event);
    Openness change = TaskActor.EVENTS.openness(next.payload());
    store.events().append(List.of(NewEvent.sealed(next, "envelope")), change).join();
    now = now.plusSeconds(1);
  }
}
