package io.mycelium.node.boot;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.problem.Clocks;
import io.mycelium.node.problem.Finding;
import io.mycelium.node.problem.MemberFacts;
import io.mycelium.node.problem.MemberProblems;
import io.mycelium.node.problem.NodeProblems;
import io.mycelium.node.problem.TaskFindings;
import io.mycelium.node.problem.TaskProblems;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks the members for the facts that only they know, and finds the problems in them. */
final class MemberChecks {
  /** The route between nodes. */
  static final String ROUTE = "GET member-facts";

  /** The limit of an answer; a slower one can't be used to compare clocks. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private static final RelayEndpoint.Request QUESTION =
      new RelayEndpoint.Request(ROUTE, Map.of(), Map.of(), "core:problems", Role.VIEWER.name());

  private final NodeContext context;
  private final Supplier<MemberFacts> own;
  private final InstantSource clock;

  /** The last answers, also of members that are down: their backups still count. */
  private final Map<NodeId, Answer> answers = new ConcurrentHashMap<>();

  /** The members that have answered since the last round. */
  private final Set<NodeId> answered = ConcurrentHashMap.newKeySet();

  private Clocks clocks = Clocks.NONE;
  private TaskFindings heldUp = TaskFindings.NONE;

  /** A member's facts, and how far its clock is ahead of this node's. */
  private record Answer(MemberFacts facts, Duration offset) {}

  MemberChecks(NodeContext context, Supplier<MemberFacts> own, InstantSource clock) {
    this.context = context;
    this.own = own;
    this.clock = clock;
  }

  /** Answers another member. */
  RelayEndpoint.Answer serve() {
    return new RelayEndpoint.Answer(200, Json.write(own.get()));
  }

  /**
   * Asks all members, and compares the clocks of all nodes. Blocks; one call at a time.
   *
   * @param expected the ids of the nodes that should run
   * @param heldUpAfter how long a task may make no progress
   */
  List<Finding> round(Function<NodeId, String> names, Set<String> expected, Duration heldUpAfter) {
    Set<NodeId> reachable = context.reach().get().reachable();
    askAll(reachable);
    List<Finding> found = new ArrayList<>();
    for (NodeId node : reachable) {
      if (!answered.remove(node)) {
        found.add(NodeProblems.silent(names.apply(node)));
      }
    }
    Map<String, Duration> offsets = new HashMap<>();
    List<TaskProblems.Report> tasks = new ArrayList<>();
    answers.forEach(
        (node, answer) -> {
          String name = names.apply(node);
          if (reachable.contains(node)) {
            offsets.put(name, answer.offset());
            found.addAll(MemberProblems.of(name, answer.facts(), clock.instant()));
            tasks.add(answer.facts().tasks());
          } else if (expected.contains(node.value())) {
            found.addAll(MemberProblems.ofAbsent(name, answer.facts(), clock.instant()));
          }
        });
    heldUp = heldUp.after(tasks, reachable, heldUpAfter, clock.instant());
    found.addAll(heldUp.found());
    Map<String, Instant> cards = new HashMap<>();
    context
        .workers()
        .connectedCards()
        .forEach(
            card ->
                cards.put(
                    names.apply(card.node()), Instant.ofEpochMilli(card.version().writtenAtMs())));
    Instant time = clock.instant().plus(Clocks.middle(offsets.values()));
    clocks = clocks.after(cards, time, System.nanoTime());
    found.addAll(clocks.problems(offsets));
    return found;
  }

  /** The last backup of each member that has answered. */
  List<Instant> backups() {
    return answers.values().stream()
        .flatMap(answer -> Stream.ofNullable(answer.facts().lastBackup()))
        .toList();
  }

  private void askAll(Set<NodeId> members) {
    take(context.node(), own.get(), Duration.ZERO);
    members.stream()
        .filter(node -> !node.equals(context.node()))
        .map(
            node ->
                CompletableFuture.runAsync(() -> ask(node), context.blocking())
                    .completeOnTimeout(null, ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void take(NodeId node, MemberFacts facts, Duration offset) {
    answers.put(node, new Answer(facts, offset));
    answered.add(node);
  }

  private void ask(NodeId node) {
    long askedNanos = System.nanoTime();
    Optional<RelayEndpoint.Answer> answer = NodeRelay.of(context).call(node, QUESTION);
    boolean quick = System.nanoTime() - askedNanos < ANSWER_LIMIT.toNanos();
    Duration lastOffset =
        Optional.ofNullable(answers.get(node)).map(Answer::offset).orElse(Duration.ZERO);
    answer
        .filter(each -> each.status() == 200)
        .map(each -> Json.readObject(each.json().getBytes(StandardCharsets.UTF_8), "the facts"))
        .map(json -> Records.read(json, MemberFacts.class))
        .ifPresent(
            facts ->
                take(
                    node,
                    facts,
                    quick ? Duration.between(clock.instant(), facts.time()) : lastOffset));
  }
}
