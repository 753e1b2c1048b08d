package io.mycelium.machine.identity;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Gives the nodes of a machine their keys and certificates, and renews and replaces them. */
final class NodeAdmission {
  /** The files that a new node takes over from the one that it replaces; none is signed. */
  private static final List<String> KEPT =
      List.of(
          FleetDirectory.SECRET_KEYS,
          "data",
          "files",
          FleetDirectory.GROUPS,
          "node.log",
          "node.log.1");

  /** Never deleted. All but the first remain only after a crash in the middle of a replacement. */
  private static final List<String> RETIRED =
      List.of("k3s", FleetDirectory.SECRET_KEYS, "files", FleetDirectory.GROUPS);

  private final FleetDirectory fleet;
  private final InstantSource clock;
  private final SecureRandom random;

  NodeAdmission(FleetDirectory fleet, InstantSource clock, SecureRandom random) {
    this.fleet = fleet;
    this.clock = clock;
    this.random = random;
  }

  /** Also finishes a replacement, so that no node starts without its data after a crash. */
  void admit(String name) {
    createIdentity(name);
    Path old = replaced(name);
    if (Files.notExists(old)) {
      return;
    }
    try {
      retireBoundData(old.resolve("data"), name);
      for (String kept : KEPT) {
        Path target = fleet.node(name).resolve(kept);
        if (Files.exists(old.resolve(kept)) && Files.notExists(target)) {
          Files.move(old.resolve(kept), target);
        }
      }
      retire(old, name);
    } catch (IOException e) {
      throw new WardenException(
          "node %s can't take over the files in %s: %s; correct that, or move that folder away"
              .formatted(name, old, e),
          e);
    }
  }

  private Path replaced(String name) {
    return fleet.root().resolve("replaced-" + name);
  }

  private void createIdentity(String name) {
    Path directory = fleet.node(name);
    if (IdentityFiles.hasNode(directory)) {
      return;
    }
    PrivateFiles.createDirectories(directory);
    // Before the identity: a node that has one was admitted as a whole.
    PrivateFiles.write(
        directory.resolve(FleetDirectory.NODE_ROOT),
        new FleetDirectory.NodeRoot(fleet.rootPublicKey().id().hex()));
    try {
      FleetAuthority authority = IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority());
      KeyPair keys = FleetAuthority.newKeyPair(random);
      var certificate = authority.admit(keys.getPublic(), freeAddress(), clock.instant(), random);
      IdentityFiles.save(
          new NodeIdentity(fleet.fleet(), keys.getPrivate(), certificate, authority.certificate()),
          directory);
    } catch (IOException e) {
      throw new WardenException("node %s can't be admitted: %s".formatted(name, e), e);
    }
  }

  void renew(String name) {
    NodeIdentity identity = fleet.identity(name);
    // Every node renews it while it runs; one with an advertised address may lack the key here.
    if (!identity.isDue(clock.instant()) || Machine.of(fleet.root()).isPresent()) {
      return;
    }
    try {
      X509Certificate renewed =
          IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority())
              .admit(
                  identity.certificate().getPublicKey(), identity.host(), clock.instant(), random);
      AtomicFile.replace(
          IdentityFiles.nodeCertificate(fleet.node(name)),
          draft -> IdentityFiles.save(renewed, draft));
    } catch (IOException e) {
      throw new WardenException(
          "the certificate of node %s, which expires at %s, can't be renewed: %s"
              .formatted(name, identity.end(), e),
          e);
    }
  }

  void replace(String name) {
    NodeMounts.read().requireReplaceable(fleet, name);
    Path old = replaced(name);
    try {
      // Without the authority's key no node can be admitted, so the old node must then stay.
      var _ = IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority());
      if (Files.exists(old)) {
        admit(name);
      }
      // At once, so that no crash leaves half a node in its place.
      AtomicFile.rename(fleet.node(name), old);
      admit(name);
    } catch (IOException e) {
      throw new WardenException(
          "node %s can't be replaced: %s; its files are in %s"
              .formatted(name, e, Files.exists(old) ? old : fleet.node(name)),
          e);
    }
  }

  /** Takes the folders that depend on the old node's identity out of the components' data. */
  private void retireBoundData(Path data, String name) throws IOException {
    List<Path> bound =
        FleetDirectory.BOUND_TO_NODE.stream().map(data::resolve).filter(Files::exists).toList();
    if (bound.isEmpty()) {
      return;
    }
    Path retired = unusedRetired(name, "");
    if (Files.isSymbolicLink(data)) {
      // The data may be on another disk, which a rename can't leave.
      Files.createSymbolicLink(retired, Files.createTempDirectory(data.toRealPath(), "retired-"));
    } else {
      PrivateFiles.createDirectories(retired);
    }
    for (Path folder : bound) {
      AtomicFile.rename(folder, retired.resolve(folder.getFileName()));
    }
  }

  /** Deletes a replaced node's folder, except for its data, which may be a last copy. */
  private void retire(Path old, String name) throws IOException {
    if (Files.exists(old.resolve("data"))) {
      AtomicFile.rename(old.resolve("data"), unusedRetired(name, ""));
    }
    for (String entry : RETIRED) {
      if (Files.exists(old.resolve(entry))) {
        AtomicFile.rename(old.resolve(entry), unusedRetired(name, entry + "-"));
      }
    }
    FileTree.delete(old);
  }

  private Path unusedRetired(String name, String prefix) throws IOException {
    Path folder = Files.createDirectories(FleetDirectory.retired(fleet.root(), name));
    int number = 1;
    while (Files.exists(folder.resolve(prefix + number))) {
      number++;
    }
    return folder.resolve(prefix + number);
  }

  private String freeAddress() {
    Set<String> taken = new HashSet<>();
    for (String name : fleet.nodeNames()) {
      if (IdentityFiles.hasNode(fleet.node(name))) {
        taken.add(fleet.identity(name).host());
      }
    }
    return LoopbackAddresses.free(taken);
  }
}
