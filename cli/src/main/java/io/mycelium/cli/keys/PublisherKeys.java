package io.mycelium.cli.keys;

import io.mycelium.api.ComponentId;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.KeyId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the keys that {@code publish} and {@code dev} keep in the fleet's directory. */
public final class PublisherKeys {
  private PublisherKeys() {}

  /** The file of a private key that the release log allows to sign for the component. */
  public static Optional<Path> of(FleetOptions fleet, ComponentId component) {
    return find(
        fleet.data(),
        key ->
            Statements.about(fleet, LogExcerpt.newest(component)).trust().allows(key, component));
  }

  /** The file of a private key whose id passes the test. */
  public static Optional<Path> find(Path data, Predicate<KeyId> suits) {
    return Stream.of("publishing", "development")
        .filter(name -> Files.exists(data.resolve(name + ".key")))
        .filter(name -> idOf(data.resolve(name + ".pub")).filter(suits).isPresent())
        .map(name -> data.resolve(name + ".key"))
        .findFirst();
  }

  private static Optional<KeyId> idOf(Path file) {
    try {
      return Optional.of(KeyFiles.readPublic(file).id());
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
