package io.mycelium.actors.token;

import io.mycelium.runtime.event.EventType;
import io.mycelium.runtime.event.Folding;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of {@link TokenActor}.
 *
 * @param valid the tokens that no event has ended, in the order of their creation
 * @param revoked the hashes of the revoked tokens, which a machine's old copy must not bring back
 * @param expiring the revoked tokens that have an end; from then on, their time keeps them out
 * @param ends the number of revocations and expiries
 */
@EventType(name = "token.state")
public record TokenState(
    List<TokenHash> valid, Set<String> revoked, List<TokenHash> expiring, long ends)
    implements Folding<TokenEvent, TokenState> {
  /** The most valid tokens, without the logins of people. */
  public static final int MAX_TOKENS = 64;

  /** The most valid logins. */
  public static final int MAX_LOGINS = 1_000;

  /** The most valid logins of one person; a new one replaces the oldest. */
  static final int MAX_LOGINS_OF_PERSON = 16;

  /** The state before the first token. */
  public static final TokenState EMPTY = new TokenState(List.of(), Set.of(), List.of(), 0);

  /** Copies the collections. */
  public TokenState {
    valid = List.copyOf(valid);
    revoked = Set.copyOf(revoked);
    expiring = List.copyOf(expiring);
  }

  @Override
  public TokenState after(TokenEvent event) {
    return switch (event) {
      case TokenEvent.Created(var name, var role, var sha256, var components, var expires) -> {
        List<TokenHash> more = new ArrayList<>(valid);
        more.add(new TokenHash(name, role, sha256, components, expires));
        yield new TokenState(more, revoked, expiring, ends);
      }
      case TokenEvent.Expired(_, String sha256) -> {
        Set<String> fewer = new HashSet<>(revoked);
        fewer.remove(sha256);
        yield new TokenState(without(valid, sha256), fewer, without(expiring, sha256), ends + 1);
      }
      case TokenEvent.Revoked(_, String sha256) -> {
        Set<String> more = new HashSet<>(revoked);
        more.add(sha256);
        List<TokenHash> ending = new ArrayList<>(expiring);
        valid.stream()
            .filter(token -> token.sha256().equals(sha256) && token.expires() != null)
            .forEach(ending::add);
        yield new TokenState(without(valid, sha256), more, ending, ends + 1);
      }
    };
  }

  private static List<TokenHash> without(List<TokenHash> tokens, String sha256) {
    return tokens.stream().filter(token -> !token.sha256().equals(sha256)).toList();
  }

  /** The valid and the revoked tokens whose time has run out. */
  Stream<TokenHash> expiredAt(Instant now) {
    return Stream.concat(valid.stream(), expiring.stream()).filter(token -> token.hasExpired(now));
  }

  /** The tokens that count at a time. Their revision also changes when one expires or returns. */
  TokenReply.Current at(Instant now) {
    List<TokenHash> counting = valid.stream().filter(token -> !token.hasExpired(now)).toList();
    long kept = (long) valid.size() - counting.size();
    return new TokenReply.Current(counting, revision() + (kept << Integer.SIZE));
  }

  /** A number that grows with every event. */
  long revision() {
    return valid.size() + 2 * ends;
  }
}
