package io.mycelium.simulation;

import io.mycelium.actors.capability.NodeDisk;
import io.mycelium.actors.capability.NodeOffer;
import io.mycelium.actors.role.LedgerStore;
import io.mycelium.actors.spore.CardSigner;
import io.mycelium.actors.witness.WitnessLedger;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.fetch.Wanted;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.jspecify.annotations.Nullable;

/** The parts of a node that outlive its processes: key, disk, clock and network cable. */
final class Machine implements LedgerStore {
  static final Instant EPOCH = Instant.parse("2030-01-01T00:00:00Z");

  /** How many workers can join during a run. */
  static final int SPARE_KEYS = 3;

  private static final long REPORT_MS = 5_000;

  private static final List<Key> KEYS =
      IntStream.rangeClosed(1, Scenario.MAX_NODES + SPARE_KEYS)
          .mapToObj(
              number ->
                  new Key(
                      new Ed25519PrivateKeyParameters(
                          "%32s".formatted(number).getBytes(StandardCharsets.US_ASCII))))
          .toList();

  final String name;
  final CardSigner key;
  final NodeId id;
  final Map<Digest, Wanted> bundles = new LinkedHashMap<>();
  final SimulatedPrograms programs = new SimulatedPrograms();
  long clockOffsetMs;
  long cutUntilMs;
  long offUntilMs;
  @Nullable NodeProcess process;

  /** Whether its disk has been full at any time of the run. */
  boolean wasFull;

  private final List<Action> reported = new ArrayList<>();
  private final World world;
  private WitnessLedger ledger = WitnessLedger.EMPTY;

  private record Key(Ed25519PrivateKeyParameters secret) implements CardSigner {
    private static final String X509_PREFIX = "302a300506032b6570032100";

    @Override
    public byte[] publicKey() {
      HexFormat hex = HexFormat.of();
      return hex.parseHex(X509_PREFIX + hex.formatHex(secret.generatePublicKey().getEncoded()));
    }

    @Override
    public byte[] sign(byte[] message) {
      Ed25519Signer signer = new Ed25519Signer();
      signer.init(true, secret);
      signer.update(message, 0, message.length);
      return signer.generateSignature();
    }
  }

  Machine(World world, String name, int number) {
    this.world = world;
    this.name = name;
    this.key = key(number);
    this.id = key.node();
  }

  /** The key of a node, which is the same in every run. */
  static CardSigner key(int number) {
    return KEYS.get(number - 1);
  }

  Instant wallTime() {
    return EPOCH.plusMillis(world.time.millis() + clockOffsetMs);
  }

  /** Whether the machine is on the side of a partition that the cluster gives up. */
  boolean isCutOff() {
    return world.time.millis() < cutUntilMs;
  }

  /** Shows a lack of disk or memory in the offer, as late as a node's report does. */
  void reportLate(Step lack) {
    wasFull |= lack.action() == Action.FULL_DISK;
    world.time.afterMs(REPORT_MS, () -> reported.add(lack.action()));
    world.time.afterMs(REPORT_MS + lack.forMs(), () -> reported.remove(lack.action()));
  }

  NodeOffer offer() {
    long diskBytes = NodeBoot.FREE.diskFreeBytes();
    return new NodeOffer(
        List.of(),
        1_000,
        0,
        new NodeDisk(reported.contains(Action.FULL_DISK) ? 0 : diskBytes, diskBytes, 0),
        reported.contains(Action.BUSY_NODE) ? 0 : NodeBoot.GIB);
  }

  Optional<NodeProcess> running() {
    return Optional.ofNullable(process).filter(NodeProcess::runs);
  }

  @Override
  public WitnessLedger ledger() {
    return ledger;
  }

  @Override
  public void keep(WitnessLedger next) {
    ledger = next;
    world.safety.witnessed(name, next.set());
  }
}
