package io.mycelium.machine.identity;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes an empty directory the directory of a new fleet: its id, its keys and its first token. */
final class FleetFounding {
  private static final int FLEET_ID_BYTES = 8;

  /**
   * The files that identify a directory's fleet, besides the keys of its authority and its nodes.
   */
  static final List<String> IDENTITY_FILES =
      List.of(
          "fleet.json",
          "root.key",
          "root.pub",
          WardenKey.PRIVATE_FILE,
          WardenKey.PUBLIC_FILE,
          FleetTokens.FILE,
          "client.json");

  // The further files that an interrupted founding may have left, or that a new disk has.
  private static final List<String> OWN =
      List.of(
          "lock",
          FleetTokens.LOCK_FILE,
          "authority",
          "source",
          "warden.log",
          FinishedFiles.LOST_AND_FOUND,
          FleetDirectory.OPERATOR_FILE);

  private FleetFounding() {}

  /**
   * Founds a fleet; nothing that is made here is signed by its root.
   *
   * @param firstKey the root key, whose private half is elsewhere; null for a new one
   */
  static FleetDirectory.Fleet found(
      Path root, @Nullable PublicKeySet firstKey, InstantSource clock, SecureRandom random) {
    refuseForeignFiles(root);
    byte[] id = new byte[FLEET_ID_BYTES];
    random.nextBytes(id);
    FleetDirectory.Fleet fleet =
        new FleetDirectory.Fleet(FleetDirectory.LAYOUT, HexFormat.of().formatHex(id));
    try {
      FleetAuthority authority = FleetAuthority.create(fleet.fleet(), clock.instant(), random);
      IdentityFiles.save(authority, root.resolve("authority"));
      KeyFiles.writePublic(
          root.resolve("root.pub"),
          firstKey == null ? newRoot(root.resolve("root.key"), random) : firstKey);
    } catch (IOException e) {
      throw new WardenException("the fleet's keys can't be written: " + e, e);
    }
    WardenKey.createIn(root, random);
    FleetDirectory.Client operator =
        new FleetDirectory.Client("operator", FleetTokens.newText(random));
    PrivateFiles.write(
        root.resolve(FleetTokens.FILE),
        List.of(
            new ApiToken(
                new Principal(operator.name(), Role.ADMIN), ApiToken.hash(operator.token()))));
    PrivateFiles.write(root.resolve("client.json"), operator);
    PrivateFiles.createDirectories(root.resolve("source"));
    // INVARIANT: written last; a directory without it was not founded.
    PrivateFiles.write(root.resolve("fleet.json"), fleet);
    return fleet;
  }

  private static PublicKeySet newRoot(Path file, SecureRandom random) throws IOException {
    SigningKey key = SigningKey.generate(random);
    KeyFiles.writePrivate(file, key);
    return key.publicKeys();
  }

  static void requireUsable(Path root) {
    Path there = root;
    while (there != null && Files.notExists(there)) {
      there = there.getParent();
    }
    if (there == null || !Files.isDirectory(there)) {
      throw new WardenException(
          "%s is a file, not a directory; choose another directory with --data"
              .formatted(there == null ? root : there));
    }
    DirectoryOwner.require(root);
    if (!Files.isWritable(there)) {
      throw new WardenException(
          "%s can't be written; choose another directory with --data, or change its mode"
              .formatted(there));
    }
    if (Files.exists(root.resolve(FinishedFiles.UNFINISHED_RESTORE))) {
      throw new WardenException(
          "the restore into %s has not ended; unless it still runs, repeat 'mycelium restore'"
              .formatted(root));
    }
    if (there.equals(root) && FleetDirectory.open(root).isEmpty()) {
      refuseForeignFiles(root);
    }
  }

  private static void refuseForeignFiles(Path root) {
    try (Stream<Path> files = Files.list(root)) {
      Optional<Path> foreign =
          files.filter(file -> !isOwn(file.getFileName().toString())).findFirst();
      if (foreign.isPresent()) {
        throw new WardenException(
            "%s is not a fleet directory and not empty (%s); choose another with --data"
                .formatted(root, foreign.get().getFileName()));
      }
      if (IdentityFiles.hasAuthority(root.resolve("authority"))) {
        throw new WardenException(
            ("%s has a certificate authority but no fleet.json; its creation was"
                        + " interrupted, remove it and")
                    .formatted(root)
                + " start again");
      }
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(root, e), e);
    }
  }

  private static boolean isOwn(String file) {
    String name =
        file.endsWith(AtomicFile.DRAFT_SUFFIX)
            ? file.substring(0, file.length() - AtomicFile.DRAFT_SUFFIX.length())
            : file;
    return OWN.contains(name) || IDENTITY_FILES.contains(name);
  }
}
