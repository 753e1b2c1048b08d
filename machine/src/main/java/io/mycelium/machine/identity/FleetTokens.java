package io.mycelium.machine.identity;

import io.mycelium.actors.token.TokenState;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.WardenException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A machine's copy of the API's tokens, in a file of its directory. The nodes of the machine notice
 * a change with the next request, and merge it with the fleet's list.
 */
public final class FleetTokens {
  /** The most tokens of a fleet. */
  public static final int MAX_TOKENS = TokenState.MAX_TOKENS;

  static final String FILE = "tokens.json";
  static final String LOCK_FILE = "tokens.lock";

  /** Marks a hash until the fleet knows of its revocation. No token has such a hash. */
  private static final String REVOKED = "revoked:";

  private static final int BYTES = 32;
  private static final int MAX_NAME_LENGTH = 32;
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*");
  private static final int LOCK_TRIES = 20;
  private static final Duration LOCK_PAUSE = Duration.ofMillis(25);

  private final Path root;

  /** The copy in a fleet directory. */
  public FleetTokens(Path root) {
    this.root = root;
  }

  /** The content of the file. */
  public record Copy(List<ApiToken> entries) {
    /** The tokens that count. */
    public List<ApiToken> valid() {
      return entries.stream().filter(each -> !each.sha256().startsWith(REVOKED)).toList();
    }

    /** The hashes that were revoked here since the last merge. */
    public List<String> revoked() {
      return entries.stream()
          .map(ApiToken::sha256)
          .filter(hash -> hash.startsWith(REVOKED))
          .map(hash -> hash.substring(REVOKED.length()))
          .toList();
    }
  }

  /** Reads the file; a machine that has just joined has none. */
  public Copy copy() {
    return new Copy(
        PrivateFiles.read(root.resolve(FILE), ApiToken[].class).map(List::of).orElse(List.of()));
  }

  /** The valid tokens, hashed, in the order in which they were made. */
  public List<ApiToken> all() {
    return copy().valid();
  }

  /** The valid tokens for each request; the file is read only when it has changed. */
  public Supplier<List<ApiToken>> cached(InstantSource clock) {
    return new CachedFile<>(root.resolve(FILE), this::all, clock);
  }

  /** Stores the result of a merge, unless the file has changed since it was read. */
  public void replace(Copy read, List<ApiToken> merged) {
    if (!read.entries().equals(merged)) {
      try (LockFile _ = lock()) {
        if (copy().equals(read)) {
          write(merged);
        }
      }
    }
  }

  /**
   * Makes a token and returns its text, which is kept nowhere.
   *
   * @param name the token's name in the log: 1 to 32 characters of a-z, 0-9 and hyphens, starting
   *     with a letter
   */
  public String create(String name, Role role, SecureRandom random) {
    try (LockFile _ = lock()) {
      Copy copy = copy();
      requireNew(copy.valid(), name);
      String text = newText(random);
      List<ApiToken> entries = new ArrayList<>(copy.entries());
      entries.add(new ApiToken(new Principal(name, role), ApiToken.hash(text)));
      write(entries);
      return text;
    }
  }

  /** Refuses a name that is malformed or taken, and a token beyond the limit. */
  public static void requireNew(List<ApiToken> tokens, String name) {
    if (name.length() > MAX_NAME_LENGTH || !NAME.matcher(name).matches()) {
      throw new WardenException(
          "token name '%s' is not 1 to %d characters of a-z, 0-9 and '-', starting with a letter"
              .formatted(name, MAX_NAME_LENGTH));
    }
    if (tokens.stream().anyMatch(each -> each.principal().name().equals(name))) {
      throw new WardenException(
          "there is a token '%s' already; revoke it first or choose another name".formatted(name));
    }
    long named =
        tokens.stream()
            .filter(each -> !each.principal().name().startsWith(Principal.PERSON))
            .count();
    if (named >= MAX_TOKENS) {
      throw new WardenException(
          "the fleet has %d tokens, the limit is %d; revoke one first"
              .formatted(named, MAX_TOKENS));
    }
  }

  /** Whether no token has this name, but the revocation of one waits for a merge. */
  public boolean isBeingRevoked(String name) {
    Copy copy = copy();
    return copy.entries().stream().anyMatch(each -> each.principal().name().equals(name))
        && copy.valid().stream().noneMatch(each -> each.principal().name().equals(name));
  }

  /** Revokes a token; refuses the last one with the role admin. */
  public void revoke(String name) {
    try (LockFile _ = lock()) {
      Copy copy = copy();
      List<ApiToken> entries = new ArrayList<>(copy.entries());
      for (ApiToken token : revocable(copy.valid(), name)) {
        entries.remove(token);
        entries.add(new ApiToken(token.principal(), REVOKED + token.sha256()));
      }
      write(entries);
    }
  }

  /** The token, or a person's logins, of this name; refuses the last admin that does not expire. */
  public static List<ApiToken> revocable(List<ApiToken> tokens, String name) {
    List<ApiToken> named =
        tokens.stream().filter(each -> each.principal().name().equals(name)).toList();
    if (named.isEmpty()) {
      throw new WardenException("there is no token '%s'".formatted(name));
    }
    List<ApiToken> lasting =
        tokens.stream()
            .filter(
                each ->
                    each.principal().role() == Role.ADMIN && each.principal().expires().isEmpty())
            .toList();
    if (!lasting.isEmpty() && named.containsAll(lasting)) {
      throw new WardenException(
          "'%s' is the last token with the role admin; create another one first, without --ttl"
              .formatted(name));
    }
    return named;
  }

  /** Running nodes must never find a file that they can't read. */
  private void write(List<ApiToken> entries) {
    PrivateFiles.write(root.resolve(FILE), entries, draft -> DirectoryOwner.handOver(root, draft));
  }

  /** Nodes hold the lock for a moment after each change, so it is tried for a while. */
  private LockFile lock() {
    DirectoryOwner.requireOrRoot(root);
    Path file = root.resolve(LOCK_FILE);
    for (int tries = 0; tries < LOCK_TRIES; tries++) {
      Optional<LockFile> lock = LockFile.take(file);
      if (lock.isPresent()) {
        DirectoryOwner.handOver(root, file);
        return lock.get();
      }
      Deadline.pauseUnlessInterrupted(LOCK_PAUSE);
    }
    throw new WardenException(
        "process %s is changing the tokens; try again".formatted(LockFile.holder(file)));
  }

  /** The text of a new token. */
  public static String newText(SecureRandom random) {
    byte[] bytes = new byte[BYTES];
    random.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
