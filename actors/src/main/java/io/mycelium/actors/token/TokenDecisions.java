package io.mycelium.actors.token;

import java.util.ArrayList;
import java.util.List;

/** Merges a machine's tokens into the fleet's. */
final class TokenDecisions {
  private TokenDecisions() {}

  /** Revocations come first, since they free names. A token whose name is taken is left out. */
  static List<TokenEvent> merge(TokenState before, List<TokenHash> tokens, List<String> revoked) {
    List<TokenEvent> events = new ArrayList<>();
    TokenState state = before;
    for (String hash : revoked) {
      if (!state.revoked().contains(hash)) {
        events.add(new TokenEvent.Revoked(nameOf(state, hash), hash));
        state = state.after(events.getLast());
      }
    }
    for (TokenHash token : tokens) {
      if (isNew(state, token) && state.valid().size() < TokenState.MAX_TOKENS) {
        events.add(new TokenEvent.Created(token.name(), token.role(), token.sha256()));
        state = state.after(events.getLast());
      }
    }
    return events;
  }

  private static boolean isNew(TokenState state, TokenHash token) {
    return !state.revoked().contains(token.sha256())
        && state.valid().stream()
            .noneMatch(is -> is.name().equals(token.name()) || is.sha256().equals(token.sha256()));
  }

  private static String nameOf(TokenState state, String hash) {
    return state.valid().stream()
        .filter(token -> token.sha256().equals(hash))
        .map(TokenHash::name)
        .findFirst()
        .orElse("");
  }
}
