package io.mycelium.actors.token;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The state of {@link TokenActor}.
 *
 * @param valid the valid tokens, in the order of their creation
 * @param revoked the hashes of all revoked tokens
 */
public record TokenState(List<TokenHash> valid, Set<String> revoked) {
  /** The most valid tokens. */
  public static final int MAX_TOKENS = 64;

  static final TokenState EMPTY = new TokenState(List.of(), Set.of());

  /** Copies the collections. */
  public TokenState {
    valid = List.copyOf(valid);
    revoked = Set.copyOf(revoked);
  }

  TokenState after(TokenEvent event) {
    List<TokenHash> tokens = new ArrayList<>(valid);
    Set<String> hashes = new HashSet<>(revoked);
    switch (event) {
      case TokenEvent.Created(String name, String role, String sha256) ->
          tokens.add(new TokenHash(name, role, sha256));
      case TokenEvent.Revoked(_, String sha256) -> {
        tokens.removeIf(token -> token.sha256().equals(sha256));
        hashes.add(sha256);
      }
    }
    return new TokenState(tokens, hashes);
  }

  /** A number that grows with every event. */
  long revision() {
    return valid.size() + 2L * revoked.size();
  }
}
