package io.mycelium.cli.audit;

import com.typesafe.config.Config;
import io.mycelium.actors.event.BrokenChainException;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.audit.proof.CheckpointFile;
import io.mycelium.audit.proof.ExportAnnex;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.NodeKey;
import io.mycelium.audit.proof.SealLog;
import io.mycelium.audit.proof.SealedFiles;
import io.mycelium.audit.proof.Witnesses;
import io.mycelium.audit.replay.BundleSboms;
import io.mycelium.audit.replay.JournalAudit;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.machine.identity.Endorsement;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.NodeNameFiles;
import io.mycelium.machine.journal.FleetStore;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.machine.settings.RetentionSettings;
import io.mycelium.persistence.EventStore;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Opens a fleet's event log in this process, with the checkpoints of this machine's nodes. A log
 * that was changed may keep every node from starting, and must still be verified.
 */
public final class LocalLog {
  private LocalLog() {}

  /** Work on an open log. */
  @FunctionalInterface
  public interface Work<T> {
    /** Does the work; {@code events} writes to the log's store. */
    T on(JournalProof log, EventStore events) throws IOException;
  }

  /** Whether a command has no node to ask: the fleet is not remote, and none is ready. */
  static boolean isNeeded(FleetOptions fleet) {
    return !fleet.isRemote() && LocalNodes.ready(fleet.data()).isEmpty();
  }

  /** Opens the log of the fleet in a directory for some work. */
  public static <T> T with(Path data, Work<T> work) throws IOException {
    return with(data, FleetStore::open, work);
  }

  /** The same with another way to open the store. */
  public static <T> T with(Path data, Function<Path, FleetStore> open, Work<T> work)
      throws IOException {
    FleetDirectory fleet = DirectoryAccess.open(data);
    List<String> nodes = fleet.nodeIds().keySet().stream().sorted().toList();
    if (nodes.isEmpty()) {
      throw new RefusedException("the fleet in %s has never had a node".formatted(data));
    }
    NodeIdentity signer =
        fleet.identity(
            nodes.stream()
                .filter(node -> fleet.revocation(node).isEmpty())
                .findFirst()
                .orElse(nodes.getFirst()));
    Witnesses witnesses =
        () ->
            new Witnesses.Collected(
                nodes.stream()
                    .filter(node -> hasStanding(fleet.identity(node)))
                    .map(
                        node ->
                            CheckpointFile.shown(
                                fleet.node(node), NodeKey.of(fleet.identity(node))))
                    .toList(),
                nodes.stream().map(fleet::node).toList(),
                List.of());
    try (FleetStore store = open.apply(data)) {
      JournalProof log =
          new JournalProof(
              store.reader(),
              fleet.archives(),
              new SealLog(store.reader()),
              seal -> SealedFiles.in(sealedFolders(fleet, store.reader())).find(seal),
              () -> Endorsement.trustOf(fleet),
              NodeKey.of(signer),
              witnesses,
              InstantSource.system(),
              () -> annex(fleet, store.reader()));
      return work.on(log, store.events());
    } catch (AuditException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  /** A new authority voids the certificate of a node that was revoked before. */
  private static boolean hasStanding(NodeIdentity node) {
    return !node.isOfReplacedAuthority() || node.authorities().members().contains(node.nodeId());
  }

  /** The folders in which a machine may have sealed files. */
  public static List<Path> sealedFolders(FleetDirectory fleet, JournalReader journal) {
    Config own = OperatorFile.read(fleet.root().resolve(FleetDirectory.OPERATOR_FILE));
    List<Path> folders = new ArrayList<>(List.of(fleet.archives()));
    RetentionSettings.from(own).folder().ifPresent(folders::add);
    new SettingLog(journal)
        .latest()
        .values()
        .forEach(
            (id, value) -> {
              if (id.key().equals(RetentionSettings.FOLDER)) {
                folders.add(Path.of(value));
              }
            });
    return folders;
  }

  private static ExportAnnex annex(FleetDirectory fleet, JournalReader journal) {
    NodeNames names = NodeNameFiles.read(fleet.root());
    try {
      return new ExportAnnex(
          names,
          BundleSboms.inFolder(fleet.source())
              .of(JournalAudit.releases(journal, fleet.rootPublicKey())));
    } catch (BrokenChainException | EventFormatException e) {
      // A changed log must still be exported, as evidence.
      return new ExportAnnex(names, Map.of());
    }
  }
}
