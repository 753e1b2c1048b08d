package io.mycelium.machine.identity;

import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Makes the fleet directory of a machine that joins. It gets its own keys and the fleet's public
 * ones, and neither the root key nor an API token.
 */
public final class JoinedDirectory {
  /** Holds the node's key from just before the fleet admits it until the directory is complete. */
  private static final String PENDING = "joining.json";

  private static final String ALGORITHM = "Ed25519";

  private final Path root;

  private record Pending(byte[] privateKey, byte[] publicKey) {}

  /**
   * The identity of the fleet and of the new node.
   *
   * @param endorsement the root's signature of the authority; may be empty
   * @param authority with its key, if this machine may admit nodes
   * @param roster for a worker, the members and itself; otherwise empty
   */
  public record Admitted(
      String name,
      NodeIdentity identity,
      PublicKeySet root,
      byte[] endorsement,
      @Nullable FleetAuthority authority,
      List<FleetMember> roster) {}

  /** Refuses a directory that holds anything but settings or an interrupted join. */
  public JoinedDirectory(Path root) {
    this.root = root;
    if (Files.notExists(root.resolve(PENDING))) {
      FleetDirectory.requireUsable(root);
    }
  }

  /** The key of an interrupted join, which the fleet may have admitted; otherwise a new one. */
  public KeyPair keys(SecureRandom random) {
    Optional<Pending> pending = PrivateFiles.read(root.resolve(PENDING), Pending.class);
    if (pending.isEmpty()) {
      return FleetAuthority.newKeyPair(random);
    }
    try {
      KeyFactory factory = KeyFactory.getInstance(ALGORITHM);
      return new KeyPair(
          factory.generatePublic(new X509EncodedKeySpec(pending.get().publicKey())),
          factory.generatePrivate(new PKCS8EncodedKeySpec(pending.get().privateKey())));
    } catch (GeneralSecurityException e) {
      throw new WardenException("%s is damaged; delete it".formatted(root.resolve(PENDING)), e);
    }
  }

  /** Stores the key, so that the same command can finish a join that is interrupted. */
  public void keep(KeyPair keys) {
    PrivateFiles.write(
        root.resolve(PENDING),
        new Pending(keys.getPrivate().getEncoded(), keys.getPublic().getEncoded()));
  }

  /** Deletes the stored key. */
  public void forget() throws IOException {
    Files.deleteIfExists(root.resolve(PENDING));
  }

  /** Writes the keys and certificates, which makes the directory a member. */
  public void complete(Admitted admitted, SecureRandom random) throws IOException {
    NodeIdentity identity = admitted.identity();
    FleetDirectory.Fleet fleet = new FleetDirectory.Fleet(FleetDirectory.LAYOUT, identity.fleet());
    FleetDirectory directory = new FleetDirectory(root, fleet);
    Path node = directory.node(admitted.name());
    for (Path partial :
        List.of(directory.authority(), root.resolve("nodes"), root.resolve("root.pub"))) {
      FileTree.delete(partial);
    }
    List.of(directory.authority(), node, directory.source())
        .forEach(PrivateFiles::createDirectories);
    if (admitted.authority() == null) {
      IdentityFiles.saveAuthorityCertificate(identity.authority(), directory.authority());
    } else {
      IdentityFiles.save(admitted.authority(), directory.authority());
    }
    if (admitted.endorsement().length > 0) {
      DurableFile.replace(directory.endorsement(), admitted.endorsement());
      AuthorityFiles files = new AuthorityFiles(directory);
      files.succession().map(Succession::root).ifPresent(files::remember);
    }
    KeyFiles.writePublic(root.resolve("root.pub"), admitted.root());
    PrivateFiles.write(
        node.resolve(FleetDirectory.NODE_ROOT),
        new FleetDirectory.NodeRoot(admitted.root().id().hex()));
    IdentityFiles.save(identity, node);
    if (!admitted.roster().isEmpty()) {
      FleetMember.writeCopy(node, admitted.roster());
    }
    WardenKey.createIn(root, random);
    PrivateFiles.write(root.resolve(FleetTokens.FILE), List.of());
    for (Path folder : List.of(directory.authority(), node, root.resolve("nodes"))) {
      DurableFile.force(folder);
    }
    // INVARIANT: written last; a directory without it has not joined.
    PrivateFiles.write(root.resolve("fleet.json"), fleet);
    forget();
  }
}
