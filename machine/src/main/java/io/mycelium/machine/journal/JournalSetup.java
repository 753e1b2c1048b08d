package io.mycelium.machine.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.settings.NodeFolders;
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
import java.util.Collections;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Finds and opens a store outside of the fleet. A fleet's journal is there if its connection file
 * says so. Refusals are {@link WardenException}s.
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

  /** Whether a node in this directory has read a journal. */
  static boolean hasRun(FleetDirectory fleet) {
    return fleet.nodeNames().stream()
        .anyMatch(name -> Files.exists(new NodeFolders(fleet.node(name)).seenReleases()));
  }

  /** Refuses a member that has run and has no journal now, which would get an empty one. */
  public static void requireJournal(FleetDirectory fleet) {
    if (hasRun(fleet) && current(fleet.root()).isEmpty() && !JournalFiles.exist(fleet.journal())) {
      throw new WardenException(
          "the fleet has run before, but %s has no journal and no address of one. If the journal is in a database, run 'mycelium up --journal ADDRESS'; otherwise put the folder back, or run 'mycelium restore FILE' with a new directory. To start with an empty journal, delete nodes/*/releases.seen"
              .formatted(fleet.journal()));
    }
  }

  /** The location at an address, from the fleet's settings, the environment and its last start. */
  public static JournalLocation settings(Path root, String address) {
    return settings(root, address, current(root).filter(last -> isOf(last, address)).isPresent());
  }

  private static boolean isOf(JournalLocation stored, String address) {
    return stored.toString().equals(address)
        || (PostgresUrl.matches(address)
            && refusing(() -> PostgresUrl.parse(address, System.getenv()).isAt(stored)));
  }

  /** The same; an address that {@code isStored} keeps the check of the server that it has had. */
  static JournalLocation settings(Path root, String address, boolean isStored) {
    return refusing(
        () -> {
          JournalLocation given =
              PostgresUrl.matches(address)
                  ? postgres(root, address, isStored)
                  : cassandra(root, address);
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

  private static JournalLocation postgres(Path root, String address, boolean isStored) {
    PostgresSettings given =
        isStored
            ? PostgresUrl.parse(address, System.getenv())
            : PostgresUrl.parseNew(address, System.getenv());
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

  static <T> T at(JournalLocation settings, Function<JournalSpace, T> work) {
    return refusing(
        () -> {
          settings.requireDriver();
          try (JournalSpace space = settings.space()) {
            return work.apply(space);
          }
        });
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
