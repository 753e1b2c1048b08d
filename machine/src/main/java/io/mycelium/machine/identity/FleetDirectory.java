package io.mycelium.machine.identity;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.actors.wording.StoredCode;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.cluster.Authorities;
import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.WardenException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * The directory of one fleet on one machine: its identity, its authority, its tokens, and one
 * directory for each of its nodes.
 */
public final class FleetDirectory {
  /** The reason that a worker keeps in {@link #revoked} when it leaves. */
  public static final String LEFT = StoredCode.LEFT.text();

  /** The most nodes of one machine. */
  public static final int MAX_NODES = 32;

  /** The version of the layout of a new directory. */
  public static final int LAYOUT = 1;

  /**
   * The first version of the program that opens each layout, from 1. The layouts have the same
   * files; a higher one only keeps older programs out.
   */
  private static final List<Version> LAYOUTS =
      List.of(Version.parse("0.1.0"), Version.parse("0.4.0"), Version.parse("0.5.0"));

  /** Is added to the stored layout by {@link #markHeld}. */
  private static final int HELD = 1000;

  /**
   * The operator's settings for all nodes of a fleet: HOCON, with the keys of {@code
   * reference.conf}.
   */
  public static final String OPERATOR_FILE = "mycelium.conf";

  /** The fleet's settings as a machine received them when it joined; the operator's file wins. */
  public static final String FLEET_SETTINGS = "fleet.conf";

  /** The folder with the files that {@link #FLEET_SETTINGS} names. */
  public static final String FLEET_FILES = "fleet-files";

  /** The keys by which a node reads confidential bundles, in the node's directory. */
  static final String GROUPS = "groups";

  /** The file in a node's directory that holds the fleet keys for secrets. */
  public static final String SECRET_KEYS = "secrets.keys";

  /** The digest of the root key that a node was admitted under, in the node's directory. */
  static final String NODE_ROOT = "root.json";

  /** The address of every API, and of nodes where the machine has no other. */
  public static final String HOST = "127.0.0.1";

  private final Path root;
  private final Fleet fleet;

  /**
   * The content of {@code fleet.json}.
   *
   * @param layout the version of the layout
   * @param fleet the fleet's id
   */
  @JsonIgnoreProperties(ignoreUnknown = true) // A newer layout is refused by its number.
  record Fleet(int layout, String fleet) {}

  /** The digest of the fleet's root key that a node was given at its admission. */
  record NodeRoot(String root) {}

  /**
   * The operator's credentials for the fleet, including the token's text.
   *
   * @param name the name of the token
   * @param token its text
   */
  public record Client(String name, String token) {}

  FleetDirectory(Path root, Fleet fleet) {
    this.root = root;
    this.fleet = fleet;
  }

  /** Opens the fleet in a directory, and founds it first where there is none. */
  public static FleetDirectory openOrFound(Path root, InstantSource clock, SecureRandom random) {
    PrivateFiles.createDirectories(root);
    FleetDirectory fleet =
        open(root)
            .orElseGet(
                () -> new FleetDirectory(root, FleetFounding.found(root, null, clock, random)));
    WardenKey.createIn(root, random);
    return fleet;
  }

  /**
   * Founds a fleet under a root key whose private half is elsewhere, so that it accepts the
   * statements that this root has signed for another part of the fleet. An existing fleet must have
   * this root.
   */
  public static void requireFoundedUnder(
      PublicKeySet firstKey, Path root, InstantSource clock, SecureRandom random) {
    requireUsable(root);
    Optional<FleetDirectory> known = open(root);
    if (known.isEmpty()) {
      try (FleetLock _ = FleetLock.take(root)) {
        var _ = FleetFounding.found(root, firstKey, clock, random);
      }
    } else if (!known.get().rootPublicKey().equals(firstKey)) {
      throw new WardenException(
          "the fleet in %s was created with the root %s, not %s; create another one with --data"
              .formatted(root, known.get().rootPublicKey().id(), firstKey.id()));
    }
  }

  /** Refuses a path that can't be a fleet directory, before anything is created there. */
  public static void requireUsable(Path root) {
    FleetFounding.requireUsable(root);
  }

  /** Opens the fleet in a directory; refuses a newer layout. */
  public static Optional<FleetDirectory> open(Path root) {
    Optional<Fleet> fleet = PrivateFiles.read(root.resolve("fleet.json"), Fleet.class);
    if (fleet.isPresent() && fleet.get().layout() % HELD > LAYOUTS.size()) {
      throw new WardenException(
          "%s has layout %d, this program reads up to %d; use the program that wrote it"
              .formatted(root, fleet.get().layout(), LAYOUTS.size()));
    }
    return fleet.map(each -> new FleetDirectory(root, each));
  }

  /** The oldest version of the program that opens this directory. Reads the file again. */
  public Version oldestVersion() {
    return LAYOUTS.get(Math.max(LAYOUT, storedLayout() % HELD) - 1);
  }

  private int storedLayout() {
    return open(root).orElse(this).fleet.layout();
  }

  /** The oldest version that would open a directory after {@link #setOldestVersion}. */
  public static Version oldestVersionFor(Version needed) {
    return LAYOUTS.reversed().stream()
        .filter(first -> first.compareTo(needed) <= 0)
        .findFirst()
        .orElse(LAYOUTS.getFirst());
  }

  /** Sets the layout that programs before this version refuse. */
  public void setOldestVersion(Version needed) {
    int layout = LAYOUTS.indexOf(oldestVersionFor(needed)) + 1;
    changeLayout(stored -> stored - stored % HELD + layout);
  }

  /**
   * Marks whether the embedded journal is held after a restore. Versions before 0.5.0 would ignore
   * the hold, and take the mark for a newer layout.
   */
  public void markHeld(boolean held) {
    // COMPAT(0.6): stop adding HELD. A stored layout that has it must still open, and be cleared.
    changeLayout(stored -> stored % HELD + (held ? HELD : 0));
  }

  private void changeLayout(IntUnaryOperator change) {
    Path file = root.resolve("fleet.json");
    // Each process has one draft, which its threads must not share.
    synchronized (FleetDirectory.class) {
      try {
        int stored = storedLayout();
        Fleet next = new Fleet(change.applyAsInt(stored), fleet());
        if (next.layout() != stored) {
          byte[] text = Json.write(next).getBytes(StandardCharsets.UTF_8);
          AtomicFile.replaceShared(
              file, draft -> DurableFile.create(draft, text, DurableFile.OWNER_ONLY));
          DurableFile.force(root);
        }
      } catch (IOException e) {
        throw new WardenException("%s can't be written: %s".formatted(file, e), e);
      }
    }
  }

  /** The private half of the fleet's root key; it signs delegations and the authority. */
  public Path rootKey() {
    return root.resolve("root.key");
  }

  /**
   * The fleet's public root key, which a node is installed with and verifies everything against.
   */
  public PublicKeySet rootPublicKey() {
    try {
      return KeyFiles.readPublic(root.resolve("root.pub"));
    } catch (IOException e) {
      throw new WardenException("the fleet's root key can't be read: " + e, e);
    }
  }

  /**
   * The root key that a node checks everything against. The node was given its digest when it was
   * admitted; a key that has another one is refused, whoever put it there.
   */
  public PublicKeySet rootPublicKeyFor(String node) {
    PublicKeySet key = rootPublicKey();
    String admitted =
        PrivateFiles.read(node(node).resolve(NODE_ROOT), NodeRoot.class)
            .orElseThrow(
                () ->
                    new WardenException(
                        "%s has no %s; admit the node again".formatted(node(node), NODE_ROOT)))
            .root();
    if (!key.id().hex().equals(admitted)) {
      throw new WardenException(
          "%s was admitted to the fleet with the root %s, but root.pub is %s; one of them was replaced: restore it"
              .formatted(node(node), admitted, key.id()));
    }
    return key;
  }

  /** The path of the directory. */
  public Path root() {
    return root;
  }

  /** The fleet's id. */
  public String fleet() {
    return fleet.fleet();
  }

  /** Whether the machine has joined as a worker, as its certificate says; refuses a damaged one. */
  public boolean isWorker() {
    // The founder is never a worker, and its status must not depend on its certificates.
    return Machine.of(root).filter(machine -> !machine.peer().isEmpty()).isPresent()
        && nodeNames().stream().anyMatch(name -> identity(name).isWorker());
  }

  /** Refuses a worker's directory, which lacks something that the command needs. */
  public void requireMember(String needed) {
    if (isWorker()) {
      throw new WardenException(
          "%s belongs to a worker, which has no %s; run the command on a member of the fleet"
              .formatted(root, needed));
    }
  }

  /** The operator's credentials for the fleet. */
  public Client client() {
    return PrivateFiles.read(root.resolve("client.json"), Client.class)
        .orElseThrow(
            () ->
                new WardenException(
                    Machine.of(root).isEmpty()
                        ? root + " has no client.json"
                        : "a machine that joined has no API token; run '(umask 077; mycelium token create NAME --role admin >token)', then 'mycelium login %s --token-file token --ca-file %s'"
                            .formatted(
                                FleetMember.anyUrl(nodeNames().stream().map(this::node).toList()),
                                authority().resolve("authority.crt"))));
  }

  /** The keys that a fleet can run without, if their owners keep them elsewhere. */
  public List<Path> keysElsewhere() {
    return Stream.of(rootKey(), authority().resolve(IdentityFiles.AUTHORITY_KEY))
        .filter(Files::notExists)
        .toList();
  }

  /**
   * The files of the fleet's identity, without journal and bundles: keys, certificates, tokens and
   * revocations.
   */
  public List<Path> identityFiles() {
    return BackupIdentity.filesOf(this);
  }

  /** The tokens of its API. */
  public FleetTokens tokens() {
    return new FleetTokens(root);
  }

  /** The trusted source that nodes of this machine fetch from when no peer has a bundle. */
  public Path source() {
    return root.resolve("source");
  }

  /** The folder of the revoked nodes, as far as this machine's nodes have read of them. */
  public Path revoked() {
    return root.resolve("revoked");
  }

  /**
   * Why a node may not run any more, with the remedy; empty if the fleet's root has not revoked it,
   * or its identity can't be read.
   */
  public Optional<String> revocation(String name) {
    try {
      NodeId id = new NodeId(identity(name).nodeId());
      Path reason = revoked().resolve(id.value());
      return Files.exists(reason)
          ? Optional.of(
              "%s; %s"
                  .formatted(
                      whyRevoked(id, Files.readString(reason)),
                      Machine.of(root).isPresent() && !IdentityFiles.hasAuthority(authority())
                          ? "to add this machine again, move its directory away, which may hold volumes, and join with a new token"
                          : "'mycelium keys renew %s' replaces it with a new node".formatted(name)))
          : Optional.empty();
    } catch (WardenException | IOException e) {
      // The process of the node refuses to run then, and says why.
      return Optional.empty();
    }
  }

  private static String whyRevoked(NodeId id, String reason) {
    return StoredCode.LEFT.isIn(reason)
        ? LEFT
        : "the key of node %s was revoked (%s)".formatted(id.shortForm(), reason);
  }

  /** The key by which nodes authenticate their warden. */
  public PublicKeySet wardenPublicKey() {
    return WardenKey.publicKey(root);
  }

  /** The folder of the embedded journal's files. */
  public Path journal() {
    return root.resolve("journal");
  }

  /** The folder of the archives of finished tasks. */
  public Path archives() {
    return root.resolve("archive");
  }

  /** The root key's signature of the certificate authority; not every fleet has it. */
  public Path endorsement() {
    return authority().resolve("endorsement");
  }

  /** The folder with the certificate of the authority and, on some machines, its key. */
  public Path authority() {
    return root.resolve("authority");
  }

  private Path nodes() {
    return root.resolve("nodes");
  }

  /** The directory of a node. */
  public Path node(String name) {
    return nodes().resolve(name);
  }

  /** The names of its nodes so far. */
  public List<String> nodeNames() {
    return filesIn(nodes()).stream().map(each -> each.getFileName().toString()).toList();
  }

  static List<Path> filesIn(Path directory) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    } catch (IOException e) {
      throw new WardenException("%s can't be read: %s".formatted(directory, e), e);
    }
  }

  /** Admits a new node: it gets a key and a certificate. Does nothing for one that is there. */
  public void admit(String name, InstantSource clock, SecureRandom random) {
    new NodeAdmission(this, clock, random).admit(name);
  }

  /** The identity of a node; refuses one of another fleet. */
  public NodeIdentity identity(String name) {
    try {
      NodeIdentity identity = IdentityFiles.loadNode(fleet.fleet(), node(name));
      Authorities authorities = new AuthorityFiles(this).authorities();
      if (!authorities.all().contains(identity.authority())) {
        throw new WardenException(
            "%s belongs to another fleet; remove it from the nodes of fleet %s"
                .formatted(node(name), fleet.fleet()));
      }
      return identity.under(authorities);
    } catch (IOException e) {
      throw new WardenException("node %s has no usable identity: %s".formatted(name, e), e);
    }
  }

  /**
   * Refuses two directories with one identity: one of them is a copy. A node whose admission was
   * cut off has none yet, and is left out.
   */
  public Map<String, String> nodeIds() {
    Map<String, String> nameOfId = new HashMap<>();
    Map<String, String> idOfName = new HashMap<>();
    List<String> names =
        nodeNames().stream().filter(name -> IdentityFiles.hasNode(node(name))).toList();
    for (String name : names) {
      String id = identity(name).nodeId();
      String other = nameOfId.putIfAbsent(id, name);
      if (other != null) {
        throw new WardenException(
            "%s and %s have the same node id %s; one is a copy, remove it"
                .formatted(node(other), node(name), id));
      }
      idOfName.put(name, id);
    }
    return idOfName;
  }
}
