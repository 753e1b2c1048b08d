package io.mycelium.actors.token;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TokenDecisionsTest {
  private static final Instant END = Instant.parse("2027-01-01T00:00:00Z");
  private static final TokenHash CI = token("ci");

  private TokenState state = TokenState.EMPTY;
  private Instant now = END.minusSeconds(1);
  private Instant settled = now;

  private static TokenHash token(String name) {
    return new TokenHash(name, "OPERATOR", "hash of " + name);
  }

  private static TokenHash expiring(String name) {
    return new TokenHash(name, "VIEWER", "expiring hash of " + name, List.of("acme.*"), END);
  }

  private static TokenHash[] tokens(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(at -> token(prefix + at)).toArray(TokenHash[]::new);
  }

  private List<TokenEvent> merge(List<TokenHash> tokens, List<String> revoked) {
    List<TokenEvent> events = TokenDecisions.merge(state, tokens, revoked, now, settled);
    events.forEach(event -> state = state.after(event));
    return events;
  }

  private List<TokenEvent> add(TokenHash... tokens) {
    return merge(List.of(tokens), List.of());
  }

  private List<TokenEvent> revoke(TokenHash token) {
    return merge(List.of(), List.of(token.sha256()));
  }

  private List<TokenHash> accepted() {
    return state.at(now).tokens();
  }

  @Test
  void token_sentRepeatedly_isCreatedOnce_withItsLimits() {
    TokenHash login = expiring("oidc:ada");

    assertThat(add(CI, login, login)).hasSize(2);
    assertThat(add(CI, login)).isEmpty();
    assertThat(accepted()).containsExactly(CI, login);
  }

  @Test
  void token_thatIsRevoked_neverComesBack_andLeavesTheOthers() {
    add(token("backup"), CI);

    assertThat(revoke(CI)).containsExactly(new TokenEvent.Revoked("ci", CI.sha256()));
    assertThat(revoke(CI)).isEmpty();
    assertThat(add(CI)).isEmpty();
    assertThat(accepted()).containsExactly(token("backup"));
  }

  @Test
  void token_revokedBeforeTheFleetHeardOfIt_isNeverCreated() {
    assertThat(merge(List.of(CI), List.of(CI.sha256())))
        .containsExactly(new TokenEvent.Revoked("", CI.sha256()));
  }

  @Test
  void name_thatIsTaken_goesToAnotherTokenOnlyWithARevocation() {
    TokenHash successor = new TokenHash("ci", "ADMIN", "another hash");
    add(CI, successor);
    assertThat(accepted()).containsExactly(CI);

    merge(List.of(successor), List.of(CI.sha256()));
    assertThat(accepted()).containsExactly(successor);
  }

  @Test
  void token_atItsEnd_isRefusedAtOnce_andReturnsIfTheClockWasAhead() {
    add(CI, expiring("deploy"));
    now = END;
    assertThat(add(expiring("late"), token("backup"))).hasSize(1);
    assertThat(accepted()).containsExactly(CI, token("backup"));

    now = settled;
    assertThat(accepted()).containsExactly(CI, expiring("deploy"), token("backup"));
  }

  @Test
  void token_whoseEndIsSettled_isDropped() {
    add(CI, expiring("deploy"));
    now = END;
    settled = END;

    assertThat(add()).hasExactlyElementsOfTypes(TokenEvent.Expired.class);
    assertThat(state.valid()).containsExactly(CI);
  }

  @Test
  void token_thatHasJustExpired_givesUpItsName() {
    add(expiring("ci"));
    now = END;
    add(CI);

    assertThat(state.valid()).containsExactly(CI);
  }

  @Test
  void tokens_atTheirLimit_leaveRoomOnlyForLogins_untilOneExpires() {
    add(tokens("t-", TokenState.MAX_TOKENS - 1));
    add(expiring("last"), CI, expiring("oidc:ada"));
    assertThat(accepted()).endsWith(expiring("last"), expiring("oidc:ada"));

    now = END;
    add(CI);
    assertThat(state.valid()).endsWith(expiring("oidc:ada"), CI).doesNotContain(expiring("last"));
  }

  @Test
  void logins_atTheirLimit_leaveRoomOnlyForTokens() {
    state =
        new TokenState(
            List.of(tokens("oidc:", TokenState.MAX_LOGINS)), state.revoked(), List.of(), 0);
    add(token("oidc:ada"), CI);

    assertThat(accepted()).hasSize(TokenState.MAX_LOGINS + 1).endsWith(CI);
  }

  @Test
  void login_beyondTheLimitOfOnePerson_revokesTheirOldest() {
    add(token("oidc:bob"));
    for (int login = 0; login <= TokenState.MAX_LOGINS_OF_PERSON; login++) {
      add(new TokenHash("oidc:ada", "VIEWER", "login " + login));
    }

    assertThat(state.revoked()).containsExactly("login 0");
    assertThat(accepted()).hasSize(1 + TokenState.MAX_LOGINS_OF_PERSON);
  }

  @Test
  void revokedToken_thatHasExpired_leavesNothingInTheState_andStaysOut() {
    TokenHash login = expiring("oidc:ada");
    add(login, CI);
    revoke(login);
    revoke(CI);
    now = END;
    assertThat(add(login, CI)).isEmpty();
    assertThat(state.revoked()).as("the clock may be ahead").hasSize(2);

    settled = END;
    add(login, CI);

    assertThat(state).isEqualTo(new TokenState(List.of(), Set.of(CI.sha256()), List.of(), 3));
  }

  @Test
  void revision_withEveryChangeOfTheAcceptedTokens_isNew() {
    long empty = state.at(now).revision();
    add(CI);
    long one = state.at(now).revision();
    add(expiring("deploy"));
    long two = state.at(now).revision();
    revoke(CI);
    long revoked = state.at(now).revision();
    long atItsEnd = state.at(END).revision();
    now = END;
    settled = END;
    add();

    assertThat(List.of(empty, one, two, revoked, state.at(now).revision()))
        .isSorted()
        .doesNotHaveDuplicates()
        .doesNotContain(atItsEnd);
  }
}
