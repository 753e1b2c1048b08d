package io.mycelium.machine.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetLock;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.cassandra.Keyspace;
import io.mycelium.persistence.h2.server.JournalFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a keyspace, and a fleet for using it. A fleet's journal is in Cassandra if its
 * connection file says so. Refusals are {@link WardenException}s, and come before any change.
 */
public final class CassandraSetup {
  private CassandraSetup() {}

  /** The settings of this fleet's journal, if that is in Cassandra. */
  public static Optional<CassandraSettings> current(Path root) {
    return refusing(
        () ->
            FleetDirectory.open(root)
                .map(FleetStore::connectionFile)
                .flatMap(CassandraSettings::read));
  }

  /** The settings for an address, from the fleet's settings, the environment and its last start. */
  public static CassandraSettings settings(Path root, String address) {
    return refusing(
        () -> {
          CassandraAddress parsed = CassandraAddress.parse(address);
          Config config =
              OperatorFile.read(root.resolve(FleetDirectory.OPERATOR_FILE))
                  .getConfig(CassandraSettings.PATH);
          String password =
              Optional.ofNullable(System.getenv(CassandraSettings.PASSWORD_VARIABLE))
                  .filter(given -> !given.isEmpty())
                  .or(() -> current(root).map(CassandraSettings::password))
                  .orElse("");
          CassandraSettings settings = CassandraSettings.from(parsed, config, root, password);
          settings.requireDriver();
          if (settings.tls()
              && !settings.authorities().isEmpty()
              && Files.notExists(Path.of(settings.authorities()))) {
            throw new WardenException(
                "%s.tls.authorities names %s, which does not exist"
                    .formatted(CassandraSettings.PATH, settings.authorities()));
          }
          return withCurrentPassword(root, settings);
        });
  }

  /** The environment and the password's file know nothing of a replacement. */
  private static CassandraSettings withCurrentPassword(Path root, CassandraSettings settings) {
    Optional<JournalPassword> password =
        current(root)
            .filter(last -> last.user().equals(settings.user()))
            .filter(
                last ->
                    !Collections.disjoint(
                        last.address().contactPoints(), settings.address().contactPoints()))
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

  /**
   * Creates the keyspace and its tables, as far as they are missing; returns a description of the
   * result.
   */
  public static String init(CassandraSettings settings) {
    return refusing(
        () -> {
          try (Keyspace keyspace = new Keyspace(settings)) {
            keyspace.create();
            boolean created = keyspace.createTables();
            return "%s %s, replication factor %d in data centre %s"
                .formatted(
                    settings,
                    created ? "is initialized" : "was initialized already",
                    keyspace.replicas(),
                    keyspace.datacenter());
          }
        });
  }

  /**
   * Before a start: checks the keyspace, creates a new fleet on it, and brings the connection file
   * up to date. Does nothing for a fleet that keeps the embedded journal.
   *
   * @param address null for that of the last start
   * @param founding runs when the checks have passed, before a missing fleet is created
   */
  public static void beforeStart(Path root, @Nullable String address, Runnable founding) {
    Optional<CassandraSettings> current = current(root);
    if (address == null && current.isEmpty()) {
      founding.run();
      return;
    }
    CassandraSettings settings =
        settings(root, address != null ? address : current.get().address().toString());
    Optional<FleetDirectory> known = FleetDirectory.open(root);
    if (current.isEmpty()
        && known.filter(fleet -> JournalFiles.exist(fleet.journal())).isPresent()) {
      throw new WardenException(
          "the fleet in %s has an embedded journal; move it into an empty keyspace with 'mycelium journal migrate --to %s'. If the keyspace has this fleet's journal, use 'mycelium restore FILE --journal %s' with a new directory"
              .formatted(root, settings, settings));
    }
    refusing(
        () -> {
          try (Keyspace keyspace = new Keyspace(settings)) {
            requireOwner(keyspace.inspect(), known, current, settings);
            founding.run();
            adopt(root, keyspace, settings);
          }
          return settings;
        });
  }

  /** The file that exists while a backup's journal is copied into the fleet's keyspace. */
  public static Path restoreMarker(FleetDirectory fleet) {
    return fleet.journal().resolve("restoring");
  }

  /** Whether a keyspace holds the whole journal of this fleet. */
  public static boolean holdsJournalOf(FleetDirectory fleet, CassandraSettings settings) {
    return refusing(
        () -> {
          try (Keyspace keyspace = new Keyspace(settings)) {
            return keyspace.inspect().equals(Optional.of(new Keyspace.Owner(fleet.fleet(), true)));
          }
        });
  }

  private static void requireOwner(
      Optional<Keyspace.Owner> owner,
      Optional<FleetDirectory> fleet,
      Optional<CassandraSettings> current,
      CassandraSettings settings) {
    if (owner.isPresent()
        && !fleet.map(FleetDirectory::fleet).equals(owner.map(Keyspace.Owner::fleet))) {
      throw new WardenException(
          "%s holds the journal of fleet %s; choose an empty keyspace, or that fleet's directory with --data"
              .formatted(settings, owner.get().fleet()));
    }
    // Version 0.1.0 marked a migration as complete only after it had switched the fleet over.
    boolean restoring = fleet.map(CassandraSetup::restoreMarker).filter(Files::exists).isPresent();
    boolean usable =
        current.isEmpty()
            || owner
                .filter(
                    known ->
                        known.complete()
                            || (!restoring && current.get().address().equals(settings.address())))
                .isPresent();
    if (!usable) {
      throw new WardenException(
          ("%s does not hold this fleet's journal, which was at %s; correct the address, or"
                  + " restore it with 'mycelium restore FILE --journal %s --journal-only'")
              .formatted(settings, current.get(), settings));
    }
  }

  private static void adopt(Path root, Keyspace keyspace, CassandraSettings settings) {
    try (FleetLock _ = FleetLock.take(root)) {
      var _ = keyspace.createTables();
      FleetDirectory fleet =
          FleetDirectory.openOrFound(root, InstantSource.system(), new SecureRandom());
      keyspace.claim(new Keyspace.Owner(fleet.fleet(), true));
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
