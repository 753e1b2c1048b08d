package io.mycelium.actors.token;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Merges a machine's tokens into the fleet's. */
final class TokenDecisions {
  /** The most expiries of one merge: all valid tokens, and revoked ones as far as they fit. */
  private static final int MAX_EXPIRIES = TokenState.MAX_TOKENS + TokenState.MAX_LOGINS;

  private TokenDecisions() {}

  /**
   * Ended tokens come first, since they free names. A token whose name is taken is left out. One
   * that has expired only by {@code now}, which may be ahead, is kept until its place is needed.
   */
  static List<TokenEvent> merge(
      TokenState before,
      List<TokenHash> tokens,
      List<String> revoked,
      Instant now,
      Instant settled) {
    List<TokenEvent> events = new ArrayList<>();
    TokenState state = before;
    for (TokenHash token :
        before.expiredAt(now).filter(is -> is.hasExpired(settled)).limit(MAX_EXPIRIES).toList()) {
      state = add(events, state, new TokenEvent.Expired(token.name(), token.sha256()));
    }
    for (String hash : revoked) {
      if (!state.revoked().contains(hash)) {
        state = add(events, state, new TokenEvent.Revoked(nameOf(state, hash), hash));
      }
    }
    Set<String> known =
        before.valid().stream()
            .map(TokenHash::sha256)
            .collect(Collectors.toCollection(HashSet::new));
    for (TokenHash token : tokens) {
      if (!known.add(token.sha256())
          || token.hasExpired(now)
          || state.revoked().contains(token.sha256())) {
        continue;
      }
      for (TokenHash old : expired(state, now)) {
        if (isInTheWay(state, old, token)) {
          state = add(events, state, new TokenEvent.Expired(old.name(), old.sha256()));
        }
      }
      if (hasRoom(state, token)) {
        List<TokenHash> own =
            state.valid().stream().filter(is -> is.name().equals(token.name())).toList();
        if (own.size() >= TokenState.MAX_LOGINS_OF_PERSON) {
          state = add(events, state, new TokenEvent.Revoked(token.name(), own.getFirst().sha256()));
        }
        state =
            add(
                events,
                state,
                new TokenEvent.Created(
                    token.name(),
                    token.role(),
                    token.sha256(),
                    token.components(),
                    token.expires()));
      }
    }
    return events;
  }

  /** The earliest come first, since they are the least likely to count again. */
  private static List<TokenHash> expired(TokenState state, Instant now) {
    return state.valid().stream()
        .filter(token -> token.hasExpired(now))
        .sorted(Comparator.comparing(token -> Objects.requireNonNull(token.expires())))
        .toList();
  }

  private static TokenState add(List<TokenEvent> events, TokenState state, TokenEvent event) {
    events.add(event);
    return state.after(event);
  }

  private static boolean isInTheWay(TokenState state, TokenHash old, TokenHash token) {
    return old.name().equals(token.name())
        || (old.ofPerson() == token.ofPerson() && isFull(state, token));
  }

  private static boolean hasRoom(TokenState state, TokenHash token) {
    return !isFull(state, token)
        && (token.ofPerson()
            || state.valid().stream().noneMatch(is -> is.name().equals(token.name())));
  }

  private static boolean isFull(TokenState state, TokenHash token) {
    return state.valid().stream().filter(is -> is.ofPerson() == token.ofPerson()).count()
        >= (token.ofPerson() ? TokenState.MAX_LOGINS : TokenState.MAX_TOKENS);
  }

  private static String nameOf(TokenState state, String hash) {
    return state.valid().stream()
        .filter(token -> token.sha256().equals(hash))
        .map(TokenHash::name)
        .findFirst()
        .orElse("");
  }
}
