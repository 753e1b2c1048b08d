package io.mycelium.actors.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Audited;
import io.mycelium.actors.event.AuditedKit;
import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.Golden;
import io.mycelium.actors.event.RoundTrips;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenActorTest {
  private static final ActorTestKit ACTORS = AuditedKit.system();
  private static final Cause CAUSE = Cause.of("ada", "token-create");
  private static final TokenHash OPERATOR = new TokenHash("operator", "ADMIN", "a1");
  private static final TokenHash CI = new TokenHash("ci", "OPERATOR", "b2");
  private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochMilli(1_000));
  private static final Instant AHEAD = Instant.ofEpochMilli(9_000);

  private final EventSourcedBehaviorTestKit<TokenCommand, Envelope, Audited<TokenState>> entity =
      AuditedKit.run(ACTORS, TokenActor.create(CLOCK, CLOCK));

  @AfterAll
  static void stop() {
    ACTORS.shutdownTestKit();
  }

  @BeforeEach
  void clear() {
    entity.clear();
  }

  private TokenReply merge(List<TokenHash> tokens, List<String> revoked, long revision) {
    return entity
        .<TokenReply>runCommand(
            replyTo -> new TokenCommand.Merge(tokens, revoked, revision, CAUSE, replyTo))
        .reply();
  }

  private TokenReply.Current merge(List<TokenHash> tokens, String... revoked) {
    return (TokenReply.Current) merge(tokens, List.of(revoked), -1);
  }

  @Test
  void merge_ofAStaleCopy_bringsNoRevokedTokenBack_alsoAfterARecovery() {
    assertThat(merge(List.of(OPERATOR, CI)).tokens()).containsExactly(OPERATOR, CI);
    merge(List.of(), CI.sha256());
    entity.restart();

    assertThat(merge(List.of(OPERATOR, CI), CI.sha256()).tokens()).containsExactly(OPERATOR);
    assertThat(entity.getState().sequenceNr()).isEqualTo(3);
  }

  @Test
  void snapshot_keepsTokensRevocationsAndTheRevision() {
    TokenHash login = new TokenHash("oidc:ada", "VIEWER", "c3", List.of("acme.*"), AHEAD);
    merge(List.of(OPERATOR, login));
    merge(List.of(), login.sha256());
    TokenState state = entity.getState().state();

    Golden.verify(TokenActor.STATES, state);
    assertThat(TokenActor.STATES.decode(TokenActor.STATES.encode(state))).isEqualTo(state);
  }

  @Test
  void merge_ofATakenName_countsOnlyWithTheRevocationOfItsToken() {
    TokenHash again = new TokenHash("ci", "ADMIN", "c3");
    merge(List.of(CI));

    assertThat(merge(List.of(again)).tokens()).containsExactly(CI);
    assertThat(merge(List.of(again), CI.sha256()).tokens()).containsExactly(again);
  }

  @Test
  void merge_ofLogins_keepsSeveralOfAPerson_andLeavesOutTheExpiredAndTheOldest() {
    List<TokenHash> logins =
        IntStream.rangeClosed(0, 17)
            .mapToObj(
                i ->
                    new TokenHash(
                        "oidc:ada",
                        "VIEWER",
                        "h" + i,
                        List.of("acme.*"),
                        Instant.ofEpochMilli(1_000 + i)))
            .toList();
    merge(logins);
    entity.restart();

    assertThat(merge(logins).tokens()).isEqualTo(logins.subList(2, 18));
  }

  @Test
  void merge_afterATokensEnd_freesItsName_andChangesTheRevision() {
    TokenState before =
        TokenState.EMPTY.after(
            new TokenEvent.Created("ci", "VIEWER", "old", List.of(), Instant.EPOCH));

    List<TokenEvent> events =
        TokenDecisions.merge(
            before,
            List.of(before.valid().getFirst(), CI),
            List.of(),
            Instant.EPOCH,
            CLOCK.instant());

    assertThat(events)
        .containsExactly(
            new TokenEvent.Expired("ci", "old"),
            new TokenEvent.Created("ci", "OPERATOR", "b2", List.of(), null));
    assertThat(before.after(events.getFirst()).revision()).isGreaterThan(before.revision());
  }

  private static TokenState endingAhead(int count) {
    TokenState state = TokenState.EMPTY;
    for (int i = 0; i < count; i++) {
      state = state.after(new TokenEvent.Created("t" + i, "VIEWER", "h" + i, List.of(), AHEAD));
    }
    return state;
  }

  @Test
  void token_thatExpiresByAClockThatIsAhead_countsAgainAtTheRightTime() {
    TokenState state = endingAhead(1);

    assertThat(TokenDecisions.merge(state, state.valid(), List.of(), AHEAD, CLOCK.instant()))
        .isEmpty();
    assertThat(state.at(AHEAD).tokens()).isEmpty();
    assertThat(state.at(CLOCK.instant()).tokens()).hasSize(1);
    assertThat(state.at(AHEAD).revision()).isNotEqualTo(state.at(CLOCK.instant()).revision());
    assertThat(TokenDecisions.merge(state, List.of(), List.of(), AHEAD, AHEAD))
        .containsExactly(new TokenEvent.Expired("t0", "h0"));
  }

  @Test
  void token_thatIsKeptAfterItsEnd_givesUpItsNameOrItsRoom() {
    List<TokenHash> again = List.of(new TokenHash("t1", "VIEWER", "new"));
    TokenState full = endingAhead(TokenState.MAX_TOKENS);

    assertThat(TokenDecisions.merge(endingAhead(2), again, List.of(), AHEAD, CLOCK.instant()))
        .containsExactly(
            new TokenEvent.Expired("t1", "h1"),
            new TokenEvent.Created("t1", "VIEWER", "new", List.of(), null));
    assertThat(TokenDecisions.merge(full, List.of(CI), List.of(), AHEAD, CLOCK.instant()))
        .containsExactly(
            new TokenEvent.Expired("t0", "h0"),
            new TokenEvent.Created("ci", "OPERATOR", "b2", List.of(), null));
  }

  @Test
  void room_isMadeByTheTokenThatEndedFirst() {
    TokenState full =
        endingAhead(TokenState.MAX_TOKENS - 1)
            .after(
                new TokenEvent.Created("old", "VIEWER", "old", List.of(), AHEAD.minusSeconds(1)));

    assertThat(TokenDecisions.merge(full, List.of(CI), List.of(), AHEAD, CLOCK.instant()))
        .startsWith(new TokenEvent.Expired("old", "old"))
        .hasSize(2);
  }

  @Test
  void merge_beyondTheLimit_leavesTheRestOut() {
    List<TokenHash> many =
        IntStream.range(0, 70).mapToObj(i -> new TokenHash("t" + i, "VIEWER", "h" + i)).toList();

    assertThat(merge(many).tokens()).isEqualTo(many.subList(0, TokenState.MAX_TOKENS));
  }

  @Test
  void reply_hasTheListOnlyIfItChanged() {
    long revision = merge(List.of(OPERATOR, CI)).revision();
    assertThat(merge(List.of(), List.of(), revision)).isEqualTo(new TokenReply.Unchanged());

    merge(List.of(), CI.sha256());
    assertThat(merge(List.of(), List.of(), revision)).isInstanceOf(TokenReply.Current.class);
  }

  @Test
  void eventsAndMessages_keepTheirForm() {
    ActorRef<TokenReply> replyTo = ACTORS.<TokenReply>createTestProbe().getRef();
    Golden.verify(
        TokenEvent.class,
        TokenActor.EVENTS,
        List.of(
            new TokenEvent.Created("ci", "OPERATOR", "b2", List.of(), null),
            new TokenEvent.Expired("ci", "b2"),
            new TokenEvent.Revoked("ci", "b2")));
    Golden.verify(
        TokenActor.EVENTS,
        new TokenEvent.Created("ci", "VIEWER", "b2", List.of("acme.*"), Instant.EPOCH));
    RoundTrips.verify(
        ACTORS.system(),
        TokenCommand.class,
        List.of(
            new TokenCommand.Merge(List.of(CI), List.of("a1"), 2, CAUSE, replyTo),
            new TokenCommand.Stop()));
    RoundTrips.verify(
        ACTORS.system(),
        TokenReply.class,
        List.of(new TokenReply.Current(List.of(CI), 1), new TokenReply.Unchanged()));
  }
}
