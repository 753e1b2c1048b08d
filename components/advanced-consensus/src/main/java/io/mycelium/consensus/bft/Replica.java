package io.mycelium.consensus.bft;

import static io.mycelium.consensus.bft.InvalidDataException.require;

import io.mycelium.api.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One member in one epoch, as a deterministic state machine without I/O, threads or a clock. The
 * caller passes in any number of events, and then carries out the next {@link #step}.
 */
final class Replica {
  /** How often {@link #tick} is to be called. */
  static final Duration TICK = Duration.ofMillis(250);

  /** How far a leader's clock may be ahead, which bounds how fast it can make evidence decay. */
  static final Duration MAX_CLOCK_LEAD = Duration.ofMinutes(1);

  /** Evidence decays by the time of blocks, so an idle group with evidence commits this often. */
  private static final Duration DECAY_STEP = Duration.ofMinutes(1);

  private static final int IDLE_HEARTBEAT_TICKS = 4;
  private static final int SILENT_TICKS = 12;

  record Send(int to, Message message) {}

  /**
   * What the caller must do.
   *
   * @param persist INVARIANT: it is on disk before anything else of this step leaves the node
   */
  record Step(@Nullable DurableState persist, List<Send> sends, List<Receipt> committed) {}

  private final Epoch epoch;
  private final int self;
  private final Bytes secret;
  private final VotingRule rule;
  private final BlockTree tree;
  private final Pool pool;
  private final VoteCounter counter;
  private final Pacemaker pacemaker;

  /** The last proposal of each member, until its block is added or outdated. */
  private final Map<Integer, Message.Proposal> proposals = new TreeMap<>();

  private final Map<Integer, Long> heardAtTick = new HashMap<>();

  /** Who has asked to catch up since the last tick; one small request causes a large answer. */
  private final Set<Integer> answered = new HashSet<>();

  private final List<Send> sends = new ArrayList<>();
  private final List<Receipt> committed = new ArrayList<>();
  private List<NodeId> leaders;
  private long lastVotedRound;
  private boolean mustPersist;
  private long persistedHeight;
  private long nowMs;
  private long ticks;
  private long askedAtTick = -1;
  private Message.Heartbeat lastPosition;
  private long rejected;
  private String lastRejection = "";

  Replica(Epoch epoch, Bytes secret, VotingRule rule, DurableState stored) {
    this.epoch = epoch;
    this.self =
        epoch.members().stream()
            .map(Member::key)
            .toList()
            .indexOf(epoch.scheme().publicKey(secret));
    this.secret = secret;
    this.rule = rule;
    this.tree = new BlockTree(epoch, stored);
    this.pool = new Pool(epoch);
    this.counter = new VoteCounter(epoch.quorum());
    this.pacemaker = new Pacemaker(epoch.quorum(), stored.timeouts());
    this.leaders = ledger().leaders(epoch);
    this.lastVotedRound = stored.lastVotedRound();
    this.persistedHeight = stored.committed().header().height();
    this.lastPosition = position(false);
  }

  /** Asks for a value to be ordered; returns false if too many wait or it has a receipt. */
  boolean submit(Value value) {
    boolean waits = pool.add(value, self);
    if (waits) {
      broadcast(value);
    }
    return waits;
  }

  Optional<Receipt> receipt(Bytes value) {
    return pool.receipt(value);
  }

  /** Reports this member's view of the fleet, unless the ledger has it. */
  void observe(FleetView view) {
    Optional<Notice.Report> known = ledger().report(self);
    boolean isDue =
        !ledger().missed().isEmpty() && nowMs - ledger().timeMs() > DECAY_STEP.toMillis();
    if (isDue || !view.equals(known.map(Notice.Report::view).orElse(FleetView.NONE))) {
      long sequence = known.map(Notice.Report::sequence).orElse(0L) + 1;
      Bytes signature = sign(Notice.Report.statement(epoch, sequence, view));
      pool.add(new Notice.Report(self, sequence, view, signature), ledger());
    }
  }

  /** Advances the timers. The wall clock serves only as the time of blocks. */
  void tick(long wallClockMs) {
    nowMs = wallClockMs;
    answered.clear();
    boolean hasWork = hasWork();
    if (!ledger().isFinal(epoch)) {
      pool.tick().forEach(this::broadcast);
    }
    boolean isOverdue = pacemaker.tick(tree.highest(), hasWork);
    Optional<Timeouts> own = pacemaker.of(self, round());
    if (own.isPresent()) {
      broadcast(own.get());
    } else if (isOverdue) {
      timeOut();
    }
    Message.Heartbeat position = position(false);
    if (hasWork || ticks % IDLE_HEARTBEAT_TICKS == 0) {
      broadcast(position(position.equals(lastPosition)));
    }
    lastPosition = position;
    mustPersist |= position.height() > persistedHeight;
    ticks++;
  }

  /** Takes a message of another member. One that fails verification is only counted. */
  void receive(int from, Message message) {
    heardAtTick.put(from, ticks);
    try {
      switch (message) {
        case Value value -> pool.add(value, from);
        case Notice notice -> {
          notice.verify(epoch);
          pool.add(notice, ledger());
        }
        case Votes votes -> onVotes(votes);
        case Timeouts timeouts -> onTimeouts(timeouts);
        case Message.Proposal proposal -> onProposal(from, proposal);
        case Message.Certified(Block block, Votes votes) -> onCertified(block, votes);
        case Checkpoint checkpoint -> onCheckpoint(checkpoint);
        case Message.Heartbeat other -> onHeartbeat(from, other);
      }
    } catch (InvalidDataException e) {
      reject(from, e);
    }
  }

  void reject(int from, InvalidDataException reason) {
    rejected++;
    lastRejection = "from %s: %s".formatted(epoch.node(from).shortForm(), reason.getMessage());
  }

  /** Commits, votes and proposes as far as the events so far allow. */
  Step step() {
    while (commit() || takeProposal() || joinTimeout() || propose()) {}
    askForMissingParent();
    DurableState persist = null;
    if (mustPersist) {
      persist = tree.durable(lastVotedRound, pacemaker.certificate());
      persistedHeight = tree.root().header().height();
    }
    Step step = new Step(persist, List.copyOf(sends), List.copyOf(committed));
    mustPersist = false;
    sends.clear();
    committed.clear();
    return step;
  }

  ReplicaStatus status() {
    long heard = heardAtTick.values().stream().filter(at -> ticks - at <= SILENT_TICKS).count();
    return new ReplicaStatus(
        epoch.number(), round(), (int) heard + 1, rejected, lastRejection, tree.root());
  }

  private void onVotes(Votes votes) {
    if (votes.signatures().size() >= epoch.quorum()) {
      votes.verifyQuorum(epoch);
      certify(votes);
    } else {
      votes.verifySignatures(epoch);
      count(votes);
    }
  }

  private void onTimeouts(Timeouts timeouts) {
    if (timeouts.signatures().size() >= epoch.quorum()) {
      timeouts.verifyQuorum(epoch);
      pacemaker.certify(timeouts);
    } else {
      timeouts.verifySignatures(epoch);
      pacemaker.add(timeouts);
    }
    certify(timeouts.highest());
  }

  private void onProposal(int from, Message.Proposal proposal) {
    Block block = proposal.block();
    Votes vote = new Votes(block.ballot(), List.of(new Votes.Signed(from, proposal.signature())));
    vote.verifySignatures(epoch);
    block.verify(epoch);
    certify(block.parent());
    Timeouts timeouts = block.timeouts();
    if (timeouts != null) {
      onTimeouts(timeouts);
    }
    count(vote);
    proposals.put(from, proposal);
  }

  private void onCertified(Block block, Votes votes) {
    require(votes.ballot().equals(block.ballot()), "a block has the votes of another");
    votes.verifyQuorum(epoch);
    block.verify(epoch);
    if (tree.has(block.header().parent())) {
      tree.add(block);
    }
    certify(block.parent());
    certify(votes);
    while (commit()) {}
  }

  private void onCheckpoint(Checkpoint checkpoint) {
    if (checkpoint.header().height() > tree.root().header().height()) {
      checkpoint.verify(epoch);
      commit(checkpoint);
    }
  }

  private void onHeartbeat(int from, Message.Heartbeat other) {
    if (!other.stalled() || !answered.add(from)) {
      return;
    }
    Message.Heartbeat own = position(false);
    if (own.height() > other.height() || own.tipRound() > other.tipRound()) {
      tree.since(other.height()).forEach(message -> sends.add(new Send(from, message)));
    }
    if (own.round() > other.round()) {
      Timeouts timeouts = lastRoundsTimeouts();
      sends.add(new Send(from, timeouts == null ? tree.highest() : timeouts));
    }
  }

  private void certify(Votes certificate) {
    tree.certify(certificate);
    count(certificate);
  }

  private void count(Votes votes) {
    counter.add(votes, round()).forEach(conflict -> pool.add(conflict, ledger()));
    counter.certificate(votes.ballot()).ifPresent(tree::certify);
  }

  private boolean commit() {
    Optional<Checkpoint> next = tree.committable();
    next.ifPresent(this::commit);
    return next.isPresent();
  }

  private void commit(Checkpoint checkpoint) {
    List<Receipt> receipts = tree.commit(checkpoint);
    committed.addAll(receipts);
    pool.committed(receipts, ledger());
    leaders = ledger().leaders(epoch);
    proposals.values().removeIf(each -> each.block().round() <= checkpoint.header().round());
  }

  /** Adds one proposed block that deserves this member's vote, or that others have certified. */
  private boolean takeProposal() {
    for (int from : List.copyOf(proposals.keySet())) {
      Message.Proposal proposal = Objects.requireNonNull(proposals.get(from));
      Block block = proposal.block();
      boolean deservesVote = from == leader() && isSafe(block);
      if (tree.has(block.header().parent())
          && (deservesVote || tree.isCertified(block.header().id()))) {
        proposals.remove(from);
        try {
          tree.add(block);
        } catch (InvalidDataException e) {
          reject(from, e);
          return true;
        }
        if (deservesVote) {
          // The leader's signature goes along, so that all see if it has proposed twice.
          Votes.Signed leaders = new Votes.Signed(from, proposal.signature());
          broadcast(new Votes(block.ballot(), List.of(leaders, vote(block))));
        }
        return true;
      }
    }
    return false;
  }

  private boolean isSafe(Block block) {
    return block.round() == round()
        && block.round() > lastVotedRound
        && block.header().timeMs() <= nowMs + MAX_CLOCK_LEAD.toMillis()
        && rule.allows(block);
  }

  private Votes.Signed vote(Block block) {
    lastVotedRound = block.round();
    mustPersist = true;
    Votes.Signed signed = new Votes.Signed(self, sign(block.ballot().statement(epoch)));
    count(new Votes(block.ballot(), List.of(signed)));
    return signed;
  }

  private boolean propose() {
    if (leader() != self || round() <= lastVotedRound || !hasWork() || tree.tip().isEmpty()) {
      return false;
    }
    Votes parent = tree.tip().orElseThrow();
    Bytes parentId = parent.ballot().block();
    Pool.Batch batch = pool.batch(tree.uncommittedValues(parentId), tree.ledgerAfter(parentId));
    Timeouts timeouts = parent.round() + 1 == round() ? null : lastRoundsTimeouts();
    Block block = tree.build(parent, round(), nowMs, timeouts, batch);
    if (!isSafe(block)) {
      return false;
    }
    tree.add(block);
    broadcast(new Message.Proposal(block, vote(block).signature()));
    return true;
  }

  /** Times out once a correct member must have, so that the round gets its timeout certificate. */
  private boolean joinTimeout() {
    boolean joins =
        pacemaker.in(round()).size() > epoch.faults() && pacemaker.of(self, round()).isEmpty();
    if (joins) {
      timeOut();
    }
    return joins;
  }

  private void timeOut() {
    long round = round();
    Votes highest = tree.highest();
    lastVotedRound = Math.max(lastVotedRound, round);
    mustPersist = true;
    Bytes signature = sign(Timeouts.statement(epoch, round, leader(), highest.round()));
    Timeouts.Signed signed = new Timeouts.Signed(self, leader(), highest.round(), signature);
    Timeouts own = new Timeouts(round, List.of(signed), highest);
    pacemaker.add(own);
    broadcast(own);
  }

  private void askForMissingParent() {
    Message.Proposal proposal = proposals.get(leader());
    if (proposal != null
        && proposal.block().round() == round()
        && !tree.has(proposal.block().header().parent())
        && askedAtTick != ticks) {
      askedAtTick = ticks;
      sends.add(new Send(leader(), position(true)));
    }
  }

  private boolean hasWork() {
    return !ledger().isFinal(epoch)
        && (!pool.isEmpty()
            || tree.tip()
                .filter(tip -> !tree.ledgerAfter(tip.ballot().block()).equals(ledger()))
                .isPresent());
  }

  private @Nullable Timeouts lastRoundsTimeouts() {
    Timeouts timeouts = pacemaker.certificate();
    return timeouts != null && timeouts.round() + 1 == round() ? timeouts : null;
  }

  private Message.Heartbeat position(boolean stalled) {
    long tipRound = tree.tip().map(Votes::round).orElse(0L);
    return new Message.Heartbeat(tree.root().header().height(), tipRound, round(), stalled);
  }

  private long round() {
    return pacemaker.round(tree.highest());
  }

  private int leader() {
    return epoch.positionOf(leaders.get((int) (round() % leaders.size())));
  }

  private Ledger ledger() {
    return tree.root().ledger();
  }

  private Bytes sign(Bytes statement) {
    return epoch.scheme().sign(secret, statement);
  }

  private void broadcast(Message message) {
    for (int to = 0; to < epoch.size(); to++) {
      if (to != self) {
        sends.add(new Send(to, message));
      }
    }
  }
}
