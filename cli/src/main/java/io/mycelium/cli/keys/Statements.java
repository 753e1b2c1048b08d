package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.FleetLog;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.release.LogExcerpt;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.StatementDraft;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** Signs and sends statements of the release log, or writes drafts for several signers. */
public final class Statements {
  private Statements() {}

  /** Signs a statement with one key and sends it. */
  static JsonNode say(FleetOptions fleet, ReleaseStatement statement, SigningKey key) {
    return send(fleet, SignedStatement.sign(statement, fleetOf(fleet), key));
  }

  /** Writes a statement to a file, for several people to sign; refuses to replace a file. */
  static StatementDraft draft(ReleaseLog log, ReleaseStatement statement, Path file) {
    StatementDraft draft = StatementDraft.of(statement, log);
    write(file, draft, StandardOpenOption.CREATE_NEW);
    return draft;
  }

  static StatementDraft read(Path file) {
    try {
      long size = Files.size(file);
      if (size > StatementDraft.MAX_BYTES) {
        throw new RefusedException(
            "%s has %d bytes; a statement to sign has at most %d"
                .formatted(file, size, StatementDraft.MAX_BYTES));
      }
      return StatementDraft.decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw Refusals.cannotBe("read", file, e);
    }
  }

  static void write(Path file, StatementDraft draft, StandardOpenOption... how) {
    try {
      Files.write(file, draft.encoded(), how);
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file, e);
    }
  }

  public static JsonNode send(FleetOptions fleet, SignedStatement signed) {
    return FleetReleases.send(fleet.client(), signed);
  }

  /** The statements about some subjects of {@link LogExcerpt}, verified again here. */
  public static ReleaseLog about(FleetOptions fleet, String... subjects) {
    return new FleetLog(fleet.client(), fleet.root(), _ -> {}).about(List.of(subjects));
  }

  /** The statements that name the required signers. */
  public static ReleaseLog keys(FleetOptions fleet) {
    return about(fleet, LogExcerpt.KEYS);
  }

  /** The whole release log as a node has it, verified again here. */
  public static ReleaseLog log(FleetOptions fleet) {
    return FleetReleases.log(fleet.client(), fleet.root());
  }

  public static KeyId fleetOf(FleetOptions fleet) {
    return fleet.root().id();
  }
}
