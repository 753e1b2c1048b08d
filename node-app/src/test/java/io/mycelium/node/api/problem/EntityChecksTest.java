package io.mycelium.node.api.problem;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.event.Payload;
import io.mycelium.actors.fleet.FleetCommand;
import io.mycelium.actors.fleet.FleetReply;
import io.mycelium.actors.fleet.FleetState;
import io.mycelium.actors.fleet.FleetSupervisor;
import io.mycelium.actors.fleet.RoleReply;
import io.mycelium.actors.job.JobActor;
import io.mycelium.actors.job.JobEvent;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueCommand;
import io.mycelium.actors.keyvalue.KeyValueEntry;
import io.mycelium.actors.keyvalue.KeyValueReply;
import io.mycelium.actors.node.NodeKind;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.actors.token.TokenActor;
import io.mycelium.actors.token.TokenEvent;
import io.mycelium.actors.witness.WitnessSet;
import io.mycelium.api.NodeId;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Role;
import io.mycelium.machine.settings.ProblemTimes;
import io.mycelium.node.api.entity.TimedJournal;
import io.mycelium.node.api.view.VolumeList;
import io.mycelium.node.problem.ProblemBoard;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Test;

/** The checks of volumes and counts, from the entities' answers to the list. */
final class EntityChecksTest {
  private static final NodeId UP = new NodeId("a".repeat(NodeId.LENGTH));
  private static final NodeId DOWN = new NodeId("b".repeat(NodeId.LENGTH));

  private final Map<String, Object> answers = new HashMap<>();
  private final Map<String, Integer> counts = new HashMap<>();
  private final List<ApiToken> tokens = new ArrayList<>();
  private Instant accepted = Instant.EPOCH;
  private Instant now = Instant.parse("2027-03-01T00:00:00Z");

  private final TimedJournal journal =
      new TimedJournal() {
        @Override
        public List<String> persistenceIds(String prefix, String after, int limit) {
          int count = counts.getOrDefault(prefix.substring(0, prefix.length() - 1), 0);
          return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
        }
      };

  private final Entities entities =
      new Entities() {
        @Override
        public <M> void tell(EntityTypeKey<M> key, String id, M message) {
          throw new AssertionError("a check only asks");
        }

        @Override
        @SuppressWarnings("unchecked")
        public <M, R> CompletionStage<R> ask(
            EntityTypeKey<M> key, String id, Function<ActorRef<R>, M> message, Duration timeout) {
          Object answer = answers.get(key.name());
          if (answer != null
              && message.apply(TestInbox.<R>create().getRef())
                  instanceof FleetCommand.DescribeRoles) {
            answer = new RoleReply.Status(0, null, WitnessSet.NONE, true, List.of());
          }
          if (answer instanceof KeyValueReply.Entries all
              && message.apply(TestInbox.<R>create().getRef())
                  instanceof KeyValueCommand.Page page) {
            answer =
                new KeyValueReply.Entries(
                    all.entries().stream()
                        .filter(it -> it.key().startsWith(page.prefix()))
                        .toList(),
                    false);
          }
          return answer == null
              ? CompletableFuture.failedStage(new TimeoutException())
              : CompletableFuture.completedStage((R) answer);
        }
      };

  private ProblemBoard board() {
    ProblemBoard board =
        new ProblemBoard(
            new ProblemBoard.Ports(
                () -> now, () -> now.toEpochMilli() * 1_000_000, Runnable::run, _ -> false));
    EntityChecks.Sources sources =
        new EntityChecks.Sources(
            entities,
            journal,
            () -> Set.of(UP),
            () -> Set.of(UP),
            () -> {
              throw new IllegalStateException("this fleet has no release log");
            },
            () -> 1,
            _ -> false,
            () -> new ProblemTimes(Duration.ofMinutes(5), accepted));
    new EntityChecks(sources, () -> now).addTo(board, Map::of, () -> tokens);
    return board;
  }

  private static List<String> listed(ProblemBoard board, ProblemCode code) {
    return board.current().all().stream()
        .filter(problem -> problem.code().equals(code.text()))
        .map(problem -> problem.subject() + ": " + problem.says())
        .toList();
  }

  @Test
  void expiredToken_isListed_untilItIsReplacedOrAccepted() {
    Instant end = now.minusSeconds(1);
    for (String name : List.of("ci", "old", "revoked", Principal.PERSON + "ada")) {
      store(new TokenEvent.Created(name, "VIEWER", hash(name), List.of(), end));
    }
    store(new TokenEvent.Revoked("revoked", hash("revoked")));
    store(new TokenEvent.Expired("ci", hash("ci")));
    ProblemBoard board = board();
    String says = ": it expired at " + end;

    assertThat(listed(board, ProblemCode.EXPIRES))
        .containsExactly("token/ci" + says, "token/old" + says);
    store(new TokenEvent.Created("ci", "VIEWER", hash("new"), List.of(), null));
    now = now.plusSeconds(60);
    assertThat(listed(board, ProblemCode.EXPIRES)).containsExactly("token/old" + says);
    accepted = end;
    now = now.plusSeconds(60);
    assertThat(listed(board, ProblemCode.EXPIRES)).isEmpty();
  }

  private static String hash(String token) {
    return ApiToken.hash(token);
  }

  private void store(TokenEvent event) {
    journal.write(TokenActor.KEY.name() + "|" + TokenActor.ID, 0, TokenActor.EVENTS.encode(event));
  }

  private static KeyValueEntry volume(String name, NodeId primary, NodeId... others) {
    List<String> nodes = new ArrayList<>(List.of('"' + primary.value() + '"'));
    List.of(others).forEach(node -> nodes.add('"' + node.value() + '"'));
    String json =
        """
        {"%s": {"format": 1, "ready": true, "copies": {"primary": "%s", "current": %s, "nodes": %s}}}"""
            .formatted(name, primary.value(), nodes, nodes);
    return new KeyValueEntry("volumes/" + name, json.getBytes(StandardCharsets.UTF_8), 1, 1, false);
  }

  @Test
  void volume_withACopyOnANodeThatIsDown_isListedAfterAMinute() {
    Payload any =
        JobActor.EVENTS.encode(new JobEvent.Retried(new Submitter("ada", "ADMIN", ""), null, null));
    journal.write(KeyValueActor.KEY.name() + "|" + VolumeList.STORE, 0, any);
    answers.put(
        KeyValueActor.KEY.name(),
        new KeyValueReply.Entries(
            List.of(volume("whole", UP), volume("half", UP, DOWN), volume("gone", DOWN, UP)),
            false));
    ProblemBoard board = board();

    assertThat(listed(board, ProblemCode.COPIES_MISSING)).isEmpty();
    now = now.plusSeconds(61);
    assertThat(listed(board, ProblemCode.COPIES_MISSING))
        .containsExactly("volume/gone: it is unavailable", "volume/half: it is degraded");
  }

  private static KeyValueEntry damaged(String prefix, String name, String damage) {
    String whole = new String(volume(name, UP).value(), StandardCharsets.UTF_8);
    String json =
        whole.replace("\"nodes\"", "'damage': {%s}, 'nodes'".formatted(damage)).replace('\'', '"');
    return new KeyValueEntry(prefix + name, json.getBytes(StandardCharsets.UTF_8), 1, 1, false);
  }

  @Test
  void volume_withDamage_isListedAtOnce_andARepairUntilItIsAccepted() {
    Payload any =
        JobActor.EVENTS.encode(new JobEvent.Retried(new Submitter("ada", "ADMIN", ""), null, null));
    journal.write(KeyValueActor.KEY.name() + "|" + VolumeList.STORE, 0, any);
    answers.put(
        KeyValueActor.KEY.name(),
        new KeyValueReply.Entries(
            List.of(
                volume("whole", UP),
                damaged("snapshots/", "old", "'lost': 'it is cut'"),
                damaged("volumes/", "bad", "'lost': '2 are lost'"),
                damaged("volumes/", "full", "'unchecked': 'no room'"),
                damaged(
                    "volumes/",
                    "good",
                    "'repaired': '3 were repaired', 'repaired-at': " + now.getEpochSecond())),
            false));
    ProblemBoard board = board();

    assertThat(listed(board, ProblemCode.VOLUME_DAMAGED))
        .containsExactlyInAnyOrder(
            "volume/bad: 2 are lost", "volume/good: 3 were repaired", "snapshot/old: it is cut");
    assertThat(listed(board, ProblemCode.CAP_NEAR)).containsExactly("volume/full: no room");
    now = now.plus(Duration.ofDays(7));
    assertThat(listed(board, ProblemCode.VOLUME_DAMAGED)).hasSize(3);
    accepted = now;
    now = now.plusSeconds(1);
    assertThat(listed(board, ProblemCode.VOLUME_DAMAGED))
        .containsExactlyInAnyOrder("volume/bad: 2 are lost", "snapshot/old: it is cut");
    assertThat(listed(board, ProblemCode.COPIES_MISSING)).isEmpty();
  }

  /** Fills each count to four fifths of its cap, and then by this many more. */
  private List<String> capsWith(int more) {
    counts.put(ServiceCommand.KEY.name(), 204 + more);
    counts.put(ResidentActor.KEY.name(), 204 + more);
    counts.put(ScheduleActor.KEY.name(), 800 + more);
    counts.put(JobActor.KEY.name(), 800 + more);
    FleetReply.NodeLine node =
        new FleetReply.NodeLine(UP, 1, NodeKind.RHIZOMORPH, 0, FleetState.Standing.PRESENT, true);
    answers.put(
        FleetSupervisor.KEY.name(),
        new FleetReply.Description(1, Collections.nCopies(3_276 + more, node)));
    tokens.clear();
    tokens.addAll(Collections.nCopies(51 + more, token("ci")));
    tokens.addAll(Collections.nCopies(800 + more, token(Principal.PERSON + "ada")));
    return listed(board(), ProblemCode.CAP_NEAR);
  }

  private static ApiToken token(String name) {
    return new ApiToken(new Principal(name, Role.VIEWER, List.of(), ""), ApiToken.hash(name));
  }

  @Test
  void counts_areListedAboveFourFifthsOfTheirCaps() {
    assertThat(capsWith(0)).isEmpty();
    assertThat(capsWith(1))
        .containsExactly(
            "jobs: 801 of at most 1000 jobs at a time",
            "logins: 801 of at most 1000 logins",
            "nodes: 3277 of at most 4096 recorded nodes",
            "residents: 205 of at most 256 residents at a time",
            "schedules: 801 of at most 1000 schedules at a time",
            "services: 205 of at most 256 services at a time",
            "tokens: 52 of at most 64 API tokens");
  }
}
