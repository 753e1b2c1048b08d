package io.mycelium.machine.journal;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.persistence.JournalLogin;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.plugin.JournalStores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The password of a store outside of the fleet, on one machine. A new one is on this disk before
 * the store has it, and never passes through the store, which a thief may still read.
 *
 * @param folder that of the connection file
 */
public record JournalPassword(Path folder, JournalLogin login) {
  private static final String PENDING = "password.next";
  private static final String REPLACED = "replaced-passwords";
  private static final int BYTES = 32;
  private static final int MAX_PENDING = 4;

  /** Cassandra caches logins, for 2 s by default. */
  private static final Duration CACHE_LIMIT = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(500);

  /** The password of this fleet directory; empty for the embedded journal and without a login. */
  public static Optional<JournalPassword> of(FleetDirectory fleet) {
    Path file = FleetStore.connectionFile(fleet);
    return JournalStores.location(file)
        .filter(settings -> !settings.user().isEmpty())
        .map(
            settings -> {
              settings.requireDriver();
              return new JournalPassword(fleet.journal(), settings.login(file));
            });
  }

  /**
   * Replaces the password, also after an interrupted attempt.
   *
   * @param wanted null for a random one; the store may have it already
   * @param spread has the running members take the password
   * @param done is told each step that has ended
   */
  public void replace(@Nullable String wanted, Runnable spread, Consumer<String> done) {
    if (login.accepts(random())) {
      throw new WardenException(
          "the journal's store takes any password; make it demand one, as with Cassandra's PasswordAuthenticator or scram-sha-256 in PostgreSQL's pg_hba.conf");
    }
    settle();
    if (wanted == null || !login.accepts(wanted)) {
      try {
        login.requireChangeable();
      } catch (JournalUnavailableException unchanged) {
        throw new WardenException(String.valueOf(unchanged.getMessage()), unchanged);
      }
    }
    // An earlier attempt's password may have been copied, but the store may still get it.
    String next = wanted != null ? wanted : random();
    PrivateFiles.write(
        folder.resolve(PENDING),
        Stream.concat(Stream.of(next), untaken().stream()).distinct().limit(MAX_PENDING).toList());
    done.accept("stored the new password on this machine");
    if (!login.accepts(next)) {
      login.change(next);
      done.accept("changed it in the journal's store");
    }
    require(List.of(next));
    done.accept("this machine uses it");
    spread.run();
    done.accept("the running members use it");
    try {
      Files.deleteIfExists(folder.resolve(PENDING));
    } catch (IOException e) {
      throw new WardenException("%s can't be deleted: %s".formatted(folder.resolve(PENDING), e), e);
    }
  }

  /** Whether this machine has begun a replacement, and not finished it. */
  public boolean isUnfinished() {
    return Files.exists(folder.resolve(PENDING));
  }

  /** The passwords of unfinished attempts, the newest first. */
  private List<String> pending() {
    return listIn(PENDING);
  }

  private List<String> untaken() {
    return pending().stream().takeWhile(next -> !next.equals(login.password())).toList();
  }

  /** Takes the password of an interrupted replacement, if the store has it. */
  public void settle() {
    var _ = adopt(untaken());
  }

  /** The passwords of which one works, as far as this machine knows; the newer first. */
  public List<String> offer() {
    return Stream.concat(pending().stream(), Stream.of(login.password())).distinct().toList();
  }

  /** Takes the first of these passwords that the store accepts; false if there is none. */
  public boolean adopt(List<String> offered) {
    Optional<String> working = offered.stream().filter(login::accepts).findFirst();
    working.filter(next -> !next.equals(login.password())).ifPresent(this::keep);
    return working.isPresent();
  }

  /** The same for a password that was changed just now; refuses if none works. */
  public void require(List<String> offered) {
    Deadline end = Deadline.after(CACHE_LIMIT);
    while (!adopt(offered)) {
      if (end.isOver()) {
        throw new WardenException(
            "the journal's store does not accept the new password yet; repeat the command");
      }
      Deadline.pauseUnlessInterrupted(POLL);
    }
  }

  private void keep(String next) {
    // The command and the node of a machine may both get here, but only with the same password.
    PrivateFiles.write(
        folder.resolve(REPLACED),
        Stream.concat(replaced().stream(), Stream.of(digest(login.password())))
            .filter(each -> !each.equals(digest(next)))
            .distinct()
            .toList());
    login.keep(next);
  }

  /** The password to use in place of a configured one, which may be from before a replacement. */
  String inPlaceOf(String configured) {
    return replaced().contains(digest(configured)) ? login.password() : configured;
  }

  private List<String> replaced() {
    return listIn(REPLACED);
  }

  private List<String> listIn(String file) {
    return PrivateFiles.read(folder.resolve(file), String[].class).map(List::of).orElse(List.of());
  }

  private static String digest(String password) {
    return Digest.of(password.getBytes(StandardCharsets.UTF_8)).hex();
  }

  private static String random() {
    byte[] bytes = new byte[BYTES];
    new SecureRandom().nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
