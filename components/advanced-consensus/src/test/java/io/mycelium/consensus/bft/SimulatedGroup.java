package io.mycelium.consensus.bft;

import io.mycelium.api.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** Replicas with disks and a network in memory. It fails when a vote leaves before it is stored. */
final class SimulatedGroup {
  /** Quick, and unforgeable only because the tests do not try. */
  static final SignatureScheme DIGESTS =
      new SignatureScheme() {
        @Override
        public Bytes publicKey(Bytes secret) {
          return secret;
        }

        @Override
        public Bytes sign(Bytes secret, Bytes message) {
          Bytes digest = new Encoder().fixed(secret).fixed(message).toBytes().digest();
          return new Bytes(Arrays.copyOf(digest.array(), SIGNATURE_LENGTH));
        }

        @Override
        public boolean verify(Bytes key, Bytes message, Bytes signature) {
          return sign(key, message).equals(signature);
        }
      };

  /** Whether a message gets from one instance to another. */
  interface Links {
    boolean deliver(int from, int to, Message message);
  }

  private record Delivery(int from, int to, Message message) {}

  /** One running copy of a member; twins are two of them. */
  final class Instance {
    final int member;
    final List<Receipt> receipts = new ArrayList<>();
    Replica replica;
    private DurableState disk;

    Instance(int member) {
      this.member = member;
      this.disk = DurableState.genesis(epoch);
      this.replica = new Replica(epoch, secret(member), rule, disk);
    }

    void restart() {
      replica =
          new Replica(
              epoch,
              secret(member),
              rule,
              Decoder.decode(disk.encoded().array(), DurableState::read));
    }

    Ledger ledger() {
      return replica.status().committed().ledger();
    }
  }

  final Epoch epoch;
  final List<Instance> instances = new ArrayList<>();
  Links links = (_, _, _) -> true;
  long nowMs = 1_000_000;

  private final VotingRule rule;
  private final Deque<Delivery> inTransit = new ArrayDeque<>();

  SimulatedGroup(Epoch epoch, VotingRule rule) {
    this.epoch = epoch;
    this.rule = rule;
    for (int member = 0; member < epoch.size(); member++) {
      instances.add(new Instance(member));
    }
  }

  static SimulatedGroup of(int size) {
    SimulatedGroup group = new SimulatedGroup(epoch(size, DIGESTS), VotingRule.JOLTEON);
    group.run(1);
    return group;
  }

  static Epoch epoch(int size, SignatureScheme scheme) {
    return Epoch.first("main", members(size, scheme), scheme);
  }

  static List<Member> members(int size, SignatureScheme scheme) {
    return IntStream.range(0, size)
        .mapToObj(i -> new Member(node(i), scheme.publicKey(secret(i))))
        .toList();
  }

  static NodeId node(int member) {
    return new NodeId("%02x".formatted(member).repeat(32));
  }

  static Bytes secret(int member) {
    return Bytes.of("secret " + member).digest();
  }

  static Value value(String text) {
    return new Value(Bytes.of(text).digest(), Bytes.of(text));
  }

  Instance get(int instance) {
    return instances.get(instance);
  }

  void addTwinOf(int member) {
    instances.add(new Instance(member));
  }

  void cutOff(Integer... silent) {
    links = (from, to, _) -> !List.of(silent).contains(from) && !List.of(silent).contains(to);
  }

  /** Submits a value as the shell does, again each second, and returns its certificate. */
  Certificate order(int instance, String text) {
    Value value = value(text);
    for (int second = 0; second < 200; second++) {
      var _ = get(instance).replica.submit(value);
      settle(instance);
      Optional<Receipt> receipt = get(instance).replica.receipt(value.digest());
      if (receipt.isPresent()) {
        return new Certificate(epoch.group(), receipt.get(), value);
      }
      run(4);
    }
    throw new AssertionError("'%s' was not committed".formatted(text));
  }

  void run(int ticks) {
    for (int tick = 0; tick < ticks; tick++) {
      nowMs += Replica.TICK.toMillis();
      instances.forEach(each -> each.replica.tick(nowMs));
      IntStream.range(0, instances.size()).forEach(this::step);
      settle(0);
    }
  }

  /** Lets an instance act, and delivers messages until there are none. */
  void settle(int instance) {
    step(instance);
    while (!inTransit.isEmpty()) {
      Delivery next = inTransit.removeFirst();
      Message copy =
          Decoder.decode(Message.tagged(next.message()).encoded().array(), Message::read);
      get(next.to()).replica.receive(get(next.from()).member, copy);
      step(next.to());
    }
  }

  private void step(int from) {
    Instance instance = get(from);
    Replica.Step step = instance.replica.step();
    instance.disk = Objects.requireNonNullElse(step.persist(), instance.disk);
    instance.receipts.addAll(step.committed());
    for (Replica.Send send : step.sends()) {
      if (signedRound(send.message()) > instance.disk.lastVotedRound()) {
        throw new AssertionError("sent before it was stored: " + send);
      }
      for (int to = 0; to < instances.size(); to++) {
        if (get(to).member == send.to() && links.deliver(from, to, send.message())) {
          inTransit.addLast(new Delivery(from, to, send.message()));
        }
      }
    }
  }

  /** The round of a proposal, vote or timeout of the sender; 0 for other messages. */
  long signedRound(Message message) {
    return switch (message) {
      case Message.Proposal proposal -> proposal.block().round();
      case Votes votes when votes.signatures().size() < epoch.quorum() -> votes.round();
      case Timeouts timeouts when timeouts.signatures().size() < epoch.quorum() -> timeouts.round();
      default -> 0;
    };
  }
}
