package io.mycelium.machine.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalSettings;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.RemoteStore;
import io.mycelium.persistence.StoreKind;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.h2.server.JournalFiles;
import io.mycelium.persistence.plugin.JournalStores;
import io.mycelium.persistence.postgres.PostgresSettings;
import io.mycelium.persistence.postgres.PostgresUrl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a store outside of the fleet, and a fleet for using it. A fleet's journal is there if
 * its connection file says so. Refusals are {@link WardenException}s, and come before any change.
 */
public final class JournalSetup {
  private JournalSetup() {}

  /** The location of this fleet's journal, unless that is the embedded one. */
  public static Optional<JournalLocation> current(Path root) {
    return refusing(
        () ->
            FleetDirectory.open(root)
                .map(FleetStore::connectionFile)
                .flatMap(JournalStores::location));
  }

  /** The location at an address, from the fleet's settings, the environment and its last start. */
  public static JournalLocation settings(Path root, String address) {
    return refusing(
        () -> {
          JournalLocation given =
              PostgresUrl.matches(address) ? postgres(root, address) : cassandra(root, address);
          return withCurrentPassword(root, given);
        });
  }

  private static JournalLocation cassandra(Path root, String address) {
    CassandraAddress parsed = CassandraAddress.parse(address);
    Config config =
        OperatorFile.read(root.resolve(FleetDirectory.OPERATOR_FILE))
            .getConfig(CassandraSettings.PATH);
    String password =
        Optional.ofNullable(System.getenv(CassandraSettings.PASSWORD_VARIABLE))
            .filter(given -> !given.isEmpty())
            .or(
                () ->
                    current(root)
                        .filter(last -> last.kind() == StoreKind.CASSANDRA)
                        .map(JournalLocation::password))
            .orElse("");
    CassandraSettings settings = CassandraSettings.from(parsed, config, root, password);
    settings.requireDriver();
    if (!settings.authorities().isEmpty()) {
      requireFile(CassandraSettings.PATH + ".tls.authorities", settings.authorities());
    }
    return settings;
  }

  private static JournalLocation postgres(Path root, String address) {
    PostgresSettings given = PostgresUrl.parse(address, System.getenv());
    given.requireDriver();
    given.address().authorities().ifPresent(file -> requireFile("sslrootcert", file));
    // The environment may be meant for another database, so a known password is not given up
    // untried.
    return current(root)
        .filter(last -> last.kind() == given.kind() && last.user().equals(given.user()))
        .filter(last -> !Collections.disjoint(last.contactPoints(), given.contactPoints()))
        .filter(last -> !last.password().equals(given.password()))
        .filter(last -> given.password().isEmpty() || (last.isAt(given) && !opens(given)))
        .map(last -> given.withPassword(last.password()))
        .orElse(given);
  }

  private static boolean opens(JournalLocation location) {
    try (JournalSpace space = location.space()) {
      var _ = space.inspect();
      return true;
    } catch (JournalUnavailableException refusedOrDown) {
      return false;
    }
  }

  private static void requireFile(String setting, String file) {
    if (Files.notExists(Path.of(file))) {
      throw new WardenException("%s names %s, which does not exist".formatted(setting, file));
    }
  }

  /** The environment and the password's file know nothing of a replacement. */
  private static JournalLocation withCurrentPassword(Path root, JournalLocation settings) {
    Optional<JournalPassword> password =
        current(root)
            .filter(last -> last.kind() == settings.kind() && last.user().equals(settings.user()))
            .filter(last -> !Collections.disjoint(last.contactPoints(), settings.contactPoints()))
            .flatMap(_ -> FleetDirectory.open(root))
            .flatMap(JournalPassword::of);
    try {
      password.ifPresent(JournalPassword::settle);
    } catch (JournalUnavailableException e) {
      // A machine may start before its store, and its node then settles the password.
    }
    return password
        .map(own -> settings.withPassword(own.inPlaceOf(settings.password())))
        .orElse(settings);
  }

  /** Creates the journal's tables, as far as they are missing; describes the result. */
  public static String init(JournalLocation settings) {
    return at(settings, JournalSpace::init);
  }

  /** Asks the store of the fleet in this directory; nothing if that is the embedded one. */
  public static Optional<JournalSpace.Health> health(Path root) {
    try {
      return current(root).map(settings -> at(settings, space -> health(space, settings)));
    } catch (WardenException e) {
      return Optional.of(new JournalSpace.Health(false, false, OperatorWords.of(e)));
    }
  }

  private static JournalSpace.Health health(JournalSpace space, JournalLocation settings) {
    if (space.inspect().isEmpty()) {
      throw new WardenException("%s holds no journal; restore a backup".formatted(settings));
    }
    return space.health();
  }

  /**
   * Before a start: checks the store, creates a new fleet on it, and brings the connection file up
   * to date. Does nothing for a fleet that keeps the embedded journal.
   *
   * @param address null for that of the last start
   * @param founding runs when the checks have passed, before a missing fleet is created
   */
  public static void beforeStart(Path root, @Nullable String address, Runnable founding) {
    Optional<JournalLocation> current = current(root);
    if (address == null && current.isEmpty()) {
      founding.run();
      return;
    }
    JournalLocation settings = settings(root, address != null ? address : current.get().toString());
    Optional<FleetDirectory> known = FleetDirectory.open(root);
    if (current.isEmpty()
        && known.filter(fleet -> JournalFiles.exist(fleet.journal())).isPresent()) {
      throw new WardenException(
          "the fleet in %s has an embedded journal; move it with 'mycelium journal migrate --to %s'. If that address has this fleet's journal, use 'mycelium restore FILE --journal %s' with a new directory"
              .formatted(root, JournalLocation.quoted(settings), JournalLocation.quoted(settings)));
    }
    var _ =
        at(
            settings,
            space -> {
              Optional<JournalSpace.Owner> owner = space.inspect();
              requireOwner(owner, known, current, settings);
              if (owner.isPresent()) {
                requireNotMoved(root, settings);
              }
              founding.run();
              adopt(root, space, settings);
              return settings;
            });
  }

  private static void requireNotMoved(Path root, JournalLocation settings) {
    try (RemoteStore store = open(root, settings)) {
      JournalMove.refusal(store.records())
          .ifPresent(
              why -> {
                throw new WardenException(why);
              });
    }
  }

  /** A command's client of a store. */
  public static RemoteStore open(Path root, JournalLocation settings) {
    settings.requireDriver();
    return settings.open(JournalSettings.defaults(root), settings::password);
  }

  /** The file that exists while a backup's journal is copied into the fleet's store. */
  public static Path restoreMarker(FleetDirectory fleet) {
    return fleet.journal().resolve("restoring");
  }

  /** Whether a location holds the whole journal of this fleet. */
  public static boolean holdsJournalOf(FleetDirectory fleet, JournalLocation settings) {
    return at(settings, JournalSpace::inspect)
        .equals(Optional.of(new JournalSpace.Owner(fleet.fleet(), true)));
  }

  private static <T> T at(JournalLocation settings, Function<JournalSpace, T> work) {
    return refusing(
        () -> {
          settings.requireDriver();
          try (JournalSpace space = settings.space()) {
            return work.apply(space);
          }
        });
  }

  private static void requireOwner(
      Optional<JournalSpace.Owner> owner,
      Optional<FleetDirectory> fleet,
      Optional<JournalLocation> current,
      JournalLocation settings) {
    if (owner.isPresent()
        && !fleet.map(FleetDirectory::fleet).equals(owner.map(JournalSpace.Owner::fleet))) {
      throw new WardenException(
          "%s holds the journal of fleet %s; choose an empty %s, or that fleet's directory with --data"
              .formatted(settings, owner.get().fleet(), settings.kind().space()));
    }
    // Version 0.1.0 marked a migration as complete only after it had switched the fleet over.
    boolean restoring = fleet.map(JournalSetup::restoreMarker).filter(Files::exists).isPresent();
    boolean usable =
        current.isEmpty()
            || owner
                .filter(known -> known.complete() || (!restoring && current.get().isAt(settings)))
                .isPresent();
    if (!usable) {
      throw new WardenException(
          ("%s does not hold this fleet's journal, which was at %s; correct the address, or"
                  + " restore it with 'mycelium restore FILE --journal %s --journal-only'")
              .formatted(settings, current.get(), JournalLocation.quoted(settings)));
    }
  }

  private static void adopt(Path root, JournalSpace space, JournalLocation settings) {
    try (FleetLock _ = FleetLock.take(root)) {
      var _ = space.createTables();
      FleetDirectory fleet =
          FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
      space.claim(new JournalSpace.Owner(fleet.fleet(), true));
      PrivateFiles.createDirectories(fleet.journal());
      settings.write(FleetStore.connectionFile(fleet));
    }
  }

  /**
   * Does the work, and turns a refusal of the store or the settings into a {@link WardenException}.
   */
  static <T> T refusing(Supplier<T> work) {
    try {
      return work.get();
    } catch (JournalUnavailableException
        | IllegalArgumentException
        | IllegalStateException
        | ConfigException e) {
      throw new WardenException(String.valueOf(e.getMessage()), e);
    }
  }
}
