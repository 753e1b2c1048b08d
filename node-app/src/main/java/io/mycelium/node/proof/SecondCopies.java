package io.mycelium.node.proof;

import io.mycelium.actors.spore.CardFacts;
import io.mycelium.api.NodeId;
import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.Digest;
import io.mycelium.machine.backup.SavedFiles;
import io.mycelium.machine.backup.SealedFileDisk;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.wiring.NodeContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds the sealed files that the loss of one disk would destroy while the journal survives. Calls
 * block.
 *
 * @param journalIsElsewhere whether the journal could outlive the disk of this machine's files
 * @param backedUp gives the files in this machine's last backup
 * @param machineOf names the machine of a node, if that is known
 */
record SecondCopies(
    SealedFileKeeper files,
    BooleanSupplier journalIsElsewhere,
    Supplier<Predicate<Digest>> backedUp,
    Function<NodeId, Optional<String>> machineOf) {

  /** The ways to give a file its second copy. */
  static final String REMEDY =
      "run 'mycelium backup FILE' or 'mycelium backup-schedule run' on the machine that has the file, set journal.sealed-folder, or run a member on a second machine";

  static SecondCopies of(NodeContext context, SealedFileKeeper files) {
    FleetDirectory fleet = context.self().directory();
    // The nodes of a fleet on loopback have different addresses on one machine.
    boolean advertised = context.self().address().isAdvertised();
    return new SecondCopies(
        files,
        () -> SealedFileDisk.isOutlivedByJournal(fleet, context.folders().files()),
        () -> SavedFiles.of(fleet.root()),
        node -> advertised ? context.facts(node).map(CardFacts::host) : Optional.empty());
  }

  /** The first of these files that is not in the named folder, in a backup or on two machines. */
  Optional<Seal> firstWithout(List<Seal> seals) {
    if (seals.isEmpty() || !journalIsElsewhere.getAsBoolean()) {
      return Optional.empty();
    }
    Predicate<Digest> saved = backedUp.get();
    return seals.stream()
        .filter(seal -> files.isStored(seal) && !saved.test(seal.digest()) && machines(seal) < 2)
        .findFirst();
  }

  private long machines(Seal seal) {
    return files.fleet().holders(List.of(seal.file())).keySet().stream()
        .flatMap(node -> machineOf.apply(node).stream())
        .distinct()
        .count();
  }
}
