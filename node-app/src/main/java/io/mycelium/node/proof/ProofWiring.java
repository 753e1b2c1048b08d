package io.mycelium.node.proof;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.checkpoint.CheckpointEndpoint;
import io.mycelium.actors.job.JobPlan;
import io.mycelium.api.NodeId;
import io.mycelium.audit.attest.Attestation;
import io.mycelium.audit.proof.ArchivedJournal;
import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.audit.proof.CheckpointSigner;
import io.mycelium.audit.proof.ExportAnnex;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.LastVerification;
import io.mycelium.audit.proof.NodeCheckpoints;
import io.mycelium.audit.proof.NodeKey;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.Witnesses;
import io.mycelium.audit.replay.AuditQuery;
import io.mycelium.audit.replay.FleetAudit;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.audit.replay.ReplayPoints;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.audit.sealing.TieredAudit;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.AttestApi;
import io.mycelium.machine.identity.Endorsement;
import io.mycelium.machine.settings.RetentionSettings;
import io.mycelium.machine.settings.SavedViewSettings;
import io.mycelium.node.api.Metric;
import io.mycelium.node.erasure.StoredTaskKeys;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.Sclerotia;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.SharedFeed;
import io.mycelium.persistence.plugin.SystemStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires this node's checkpoints, and the audits that read the log with its archives. */
public final class ProofWiring implements Witnesses, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProofWiring.class);
  private static final Duration SIGN_LIMIT = Duration.ofSeconds(20);

  /** Clocks may differ by this much, so only a later time is certainly in the future. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(1);
  private static final Duration DROP_EVERY = Duration.ofMinutes(1);

  /** Other members read the feed themselves once a round of this one is so much overdue. */
  private static final Duration MAX_ROUND = Duration.ofSeconds(20);

  private final NodeContext context;
  private final Sboms sboms;
  private final Function<StoredFile, byte[]> files;
  private final JournalProof proof;
  private final LastVerification remembered;
  private final SharedFeed feed;
  private final ArchivedJournal archived;
  private final CheckpointSigner signer;
  private final SharedTree tree;
  private final ReplayPoints points;
  private final SealingWiring sealing;
  private final ScheduledExecutorService rounds =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("checkpoints").factory());

  private volatile Optional<Finding> unsigned = Optional.empty();

  /** Signs nothing yet. */
  public ProofWiring(NodeContext context, Sboms sboms, FileFolder own, FileStore stored) {
    LocalNode self = context.self();
    Path archives = self.directory().archives();
    // The embedded journal is read as cheaply as pages are kept.
    boolean isRemote = SystemStore.of(context.system()) instanceof RemoteStore;
    this.feed =
        new SharedFeed(context.journal(), isRemote ? SharedFeed.MAX_BYTES : 0, System::nanoTime);
    this.sboms = sboms;
    this.files = stored::read;
    NodeKey key = NodeKey.of(self.identity());
    InstantSource clock = InstantSource.system();
    this.context = context;
    SealedFileKeeper sealed =
        new SealedFileKeeper(
            archives,
            context.folders().sealingDraft(),
            own,
            stored,
            context.live().reading(RetentionSettings::from));
    this.archived = new ArchivedJournal(feed, archives);
    this.points =
        new ReplayPoints(
            context.folders().replayPoints(),
            archived,
            this::basis,
            SavedViewSettings.from(context.config()).afterEvents());
    this.proof =
        new JournalProof(
            feed,
            archives,
            new SealLog(feed),
            sealed,
            () -> Endorsement.trustOf(self.directory()),
            key,
            this,
            clock,
            () -> new ExportAnnex(context.names().get(), sboms.of(context.registry().verified())));
    this.signer =
        new CheckpointSigner(
            proof.withSealed(Instant.MAX), proof::trust, context.folders().root(), key, clock);
    Duration maxAge = context.settings().checkpointInterval().plus(MAX_ROUND);
    this.tree = new SharedTree(new Sclerotia(context), signer.asSource(maxAge));
    this.sealing = new SealingWiring(context, proof, sealed);
    Path verification = self.directory().root().resolve(LastVerification.FILE);
    this.remembered = new LastVerification(proof, verification, clock);
  }

  /** Starts to sign, and to answer other nodes. */
  public void start() {
    context.spawn("checkpoints", CheckpointEndpoint.create(() -> signer.checkpoints().encoded()));
    context.repeat(DROP_EVERY, DROP_EVERY, feed::dropOld);
    long intervalMs = Math.max(1, context.settings().checkpointInterval().toMillis());
    var _ = rounds.scheduleWithFixedDelay(this::round, 0, intervalMs, TimeUnit.MILLISECONDS);
  }

  /** Starts to seal old events. */
  public void startSealing(Function<JobPlan, Stream<Digest>> stepKeys) {
    sealing.start(stepKeys);
  }

  /** The problems of sealing that this member has found. */
  public List<Problem> sealingProblems() {
    return Stream.concat(sealing.findings().stream(), unsigned.stream())
        .map(Finding::problem)
        .toList();
  }

  /** The steps of the tree that members give each other. */
  public SharedTree tree() {
    return tree;
  }

  /** The log with its seals. */
  public JournalProof log() {
    return proof;
  }

  /** Verifies and exports the log, and remembers the last result. */
  public LastVerification proof() {
    return remembered;
  }

  /** The store alone, with the reads that checkpoints and views share. */
  public JournalReader store() {
    return feed;
  }

  /** The log with its archives. */
  public JournalReader journal() {
    return archived;
  }

  /** The inputs of saved views besides the events. A removal makes the earlier ones unusable. */
  public String basis() {
    long freed = proof.seals().current().freedIndex();
    return basisOfTasks(freed) + (freed == 0 ? "" : " " + freed);
  }

  /** The same for the list of tasks, which follows removals. An alarm makes it unusable. */
  public String basisOfTasks() {
    return basisOfTasks(proof.seals().current().freedIndex());
  }

  private String basisOfTasks(long freed) {
    String basis = archived.revision() + signer.checkpoints().alarm();
    // INVARIANT: a view that begins with this basis gets no rows that were read under another.
    feed.revise(basis + " " + freed);
    return basis;
  }

  /** Whether the event log does not extend what this node has signed. */
  public boolean hasAlarm() {
    return !signer.checkpoints().alarm().isEmpty();
  }

  /** The points at which {@link #audit} begins its replays. */
  public ReplayPoints points() {
    return points;
  }

  /** Replays the log with its archives; the notes of an answer say what it can't prove. */
  public FleetAudit audit() {
    JournalAudit recent =
        new JournalAudit(
            archived,
            context.registry()::verified,
            points,
            new JournalAudit.Beside(
                sboms, StoredTaskKeys.of(context)::read, files, InstantSource.system()));
    FleetAudit audit = new TieredAudit(recent, proof);
    return (query, progress) -> {
      Map<String, Object> answer = new LinkedHashMap<>(audit.answer(query, progress));

      if (answer.get("notes") instanceof List<?> notes) {
        answer.put("notes", Stream.concat(notes.stream(), doubts(answer).stream()).toList());
      }
      return query instanceof AuditQuery.Attest ? signed(answer) : answer;
    };
  }

  private Map<String, Object> signed(Map<String, Object> answer) {
    if (hasAlarm() || sealing.difference().isPresent()) {
      throw new AuditException(
          Outcome.Reason.CONFLICT,
          "this node has raised an alarm about the event log, and signs nothing; run 'mycelium audit verify'");
    }
    var found = Records.read(Json.MAPPER.valueToTree(answer), JournalAudit.Unsigned.class);
    JsonNode envelope =
        Attestation.sign(
            found.history().named(context.names().get().nameOfId()),
            proof.trust(),
            NodeKey.of(context.self().identity()),
            Instant.ofEpochMilli(InstantSource.system().millis()));
    return new AttestApi.Attested(envelope, found.notes()).fields();
  }

  private List<String> doubts(Map<String, Object> answer) {
    List<String> doubts = new ArrayList<>();
    archived
        .missing()
        .forEach(
            file -> doubts.add("the archive %s is missing, and with it tasks".formatted(file)));
    Instant now = InstantSource.system().instant();
    if (answer.getOrDefault("time", answer.get("to")) instanceof String time
        && Instant.parse(time).isAfter(now.plus(CLOCK_SKEW))) {
      doubts.add(
          "%s is in the future; the answer covers the log as it was at %s".formatted(time, now));
    }
    String alarm = sealing.difference().orElse(signer.checkpoints().alarm());
    if (!alarm.isEmpty()) {
      doubts.add("this node has raised an alarm, so the answer may be false: " + alarm);
    }
    return doubts;
  }

  /** The metrics of the checkpoints. */
  public List<Metric> metrics() {
    return List.of(
        new Metric(
            "audit_alarm",
            "1 if the event log does not extend what this node has signed",
            Metric.Type.GAUGE,
            Map.of(),
            hasAlarm() || sealing.difference().isPresent() ? 1 : 0),
        new Metric(
            "audit_signed_events",
            "Events that this node's latest checkpoint covers",
            Metric.Type.GAUGE,
            Map.of(),
            (double) signer.signedEvents()));
  }

  @Override
  public Collected collect() {
    Map<NodeId, NodeCheckpoints> nodes = new LinkedHashMap<>();
    nodes.put(context.node(), signer.checkpoints());
    for (CheckpointEndpoint.Held answer : CheckpointEndpoint.ofOthers(context.system())) {
      try {
        NodeCheckpoints held = NodeCheckpoints.decode(answer.checkpoints());
        nodes.putIfAbsent(held.verified(proof.trust()).node(), held);
      } catch (CborException | IllegalArgumentException e) {
        LOG.warn("a node answered with invalid checkpoints: {}", e.getMessage());
      }
    }
    List<String> silent =
        context.reach().get().members().stream()
            .filter(member -> !nodes.containsKey(member))
            .map(member -> "node %s did not send its checkpoints".formatted(member.shortForm()))
            .toList();
    return new Collected(List.copyOf(nodes.values()), List.of(context.folders().root()), silent);
  }

  @Override
  public void signNow() {
    try {
      var _ = signWithin(SIGN_LIMIT);
    } catch (ExecutionException e) {
      throw new AuditException(
          Outcome.Reason.UNAVAILABLE,
          "no checkpoint can be signed: "
              + Optional.ofNullable(e.getCause()).orElse(e).getMessage(),
          e);
    }
  }

  /** False if the node is still reading the log; its older checkpoints serve meanwhile. */
  private boolean signWithin(Duration limit) throws ExecutionException {
    try {
      return rounds
          .submit(
              () -> {
                signer.sign();
                return true;
              })
          .get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public void doubt() {
    signer.doubt();
    sealing.doubt();
    rounds.execute(this::round);
  }

  private void round() {
    try {
      signer.sign(tree);
      unsigned = Optional.empty();
    } catch (JournalUnavailableException e) {
      LOG.debug("no checkpoint while the journal is unreachable", e);
    } catch (AuditException e) {
      LOG.warn("no checkpoint was signed: {}", e.getMessage());
      unsigned =
          Optional.of(
              Finding.of(
                  ProblemCode.SEALING_FAILING,
                  "checkpoints/" + context.self().name(),
                  "it signs no checkpoints: " + e.getMessage(),
                  "if a sealed file is lost for good, stop the node, delete %s, and start it again"
                      .formatted(CheckpointFile.filesOf(context.folders().root()).getFirst())));
    } catch (IOException | RuntimeException e) {
      LOG.warn("no checkpoint was signed", e);
    }
  }

  /** Signs once more, so that a stopped fleet has next to no unproven events. */
  @Override
  public void close() {
    try {
      var _ = signWithin(STOP_LIMIT);
    } catch (ExecutionException e) {
      LOG.debug("no last checkpoint was signed", e);
    }
    rounds.shutdownNow();
    archived.close();
  }
}
