package io.mycelium.machine.identity;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;

/** Renews the certificates of a machine's nodes, and replaces their keys. */
public final class NodeRenewal {
  /** The components whose files name their node or hold its keys, so that no other may use them. */
  public static final List<String> BOUND_TO_NODE =
      List.of(
          "advanced-consensus",
          "distributed-ram",
          "network-services",
          "storage-management",
          "vm-manager");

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

  /** Works on the nodes of this directory. */
  public NodeRenewal(FleetDirectory fleet, InstantSource clock, SecureRandom random) {
    this.fleet = fleet;
    this.clock = clock;
    this.random = random;
  }

  /** Moves the data of a replaced node, if there is one, to its successor. */
  void finishReplacement(String name) {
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

  /**
   * Gives a node another certificate when its own expires soon or is not valid yet. Key and address
   * stay, so it is the same node to all others.
   */
  public void renew(String name) {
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

  /**
   * Puts a new node into the place of one that does not run. It has another key, so it is another
   * node to all others. Its bundles are gone. Its log, the keys of secrets and groups, the files of
   * tasks and the data of components stay, but that of k3s and {@link #BOUND_TO_NODE} moves to
   * {@link #retired}.
   */
  public void replace(String name) {
    NodeMounts.read().requireReplaceable(fleet, name);
    Path old = replaced(name);
    try {
      // Without the authority's key no node can be admitted, so the old node must then stay.
      var _ = IdentityFiles.loadAuthority(fleet.fleet(), fleet.authority());
      if (Files.exists(old)) {
        fleet.admit(name, clock, random);
      }
      // At once, so that no crash leaves half a node in its place.
      AtomicFile.rename(fleet.node(name), old);
      fleet.admit(name, clock, random);
    } catch (IOException e) {
      throw new WardenException(
          "node %s can't be replaced: %s; its files are in %s"
              .formatted(name, e, Files.exists(old) ? old : fleet.node(name)),
          e);
    }
  }

  /** Takes the folders that depend on the old node's identity out of the components' data. */
  private void retireBoundData(Path data, String name) throws IOException {
    List<Path> bound = BOUND_TO_NODE.stream().map(data::resolve).filter(Files::exists).toList();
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
    Path folder = Files.createDirectories(retired(fleet.root(), name));
    int number = 1;
    while (Files.exists(folder.resolve(prefix + number))) {
      number++;
    }
    return folder.resolve(prefix + number);
  }

  /** The folder with the components' data of the earlier nodes of a name, numbered from 1. */
  public static Path retired(Path root, String name) {
    return root.resolve("retired").resolve(name);
  }
}
