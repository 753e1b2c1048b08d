package io.mycelium.machine.identity;

import io.mycelium.cluster.FleetAuthority;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;

/** Gives the nodes of a machine their keys and certificates. */
final class NodeAdmission {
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
    new NodeRenewal(fleet, clock, random).finishReplacement(name);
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
