package io.mycelium.audit.proof;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Outcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds sealed files. Blocks. */
@FunctionalInterface
public interface SealedFiles {
  /** The path of a file on this machine, which may first be fetched; empty if it can't be had. */
  Optional<Path> find(Seal seal);

  /** The files in the first of these folders that has each. */
  static SealedFiles in(List<Path> folders) {
    return seal ->
        folders.stream()
            .map(folder -> folder.resolve(seal.name()))
            .filter(Files::isRegularFile)
            .findFirst();
  }

  /** Whether a file can be had, and has the content that its seal names. */
  default boolean hasWhole(Seal seal) {
    return find(seal).filter(file -> SealedCheck.matches(file, seal)).isPresent();
  }

  /** The path of a file; throws {@link AuditException} if it can't be had. */
  default Path require(Seal seal) {
    return find(seal)
        .orElseThrow(
            () ->
                new AuditException(
                    Outcome.Reason.CONFLICT,
                    ("the sealed file %s, with events up to %s, is missing; put it into archive/ in"
                            + " the fleet directory, or start the member that has it; if it is lost,"
                            + " 'audit verify --allow-missing' and 'audit export --skip-archives' work without it")
                        .formatted(seal.name(), seal.latest())));
  }
}
