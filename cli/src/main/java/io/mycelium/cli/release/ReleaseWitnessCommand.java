package io.mycelium.cli.release;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.FleetLog;
import io.mycelium.cli.client.FleetReleases;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.output.Refusals;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Signs the head of the release log as an external witness. Its last signature is its only state,
 * and it never signs a log that does not extend that head.
 */
@Command(
    name = "witness",
    description =
        "Verifies the whole release log, from any machine, and signs its head as an"
            + " external witness. The fleet's root names the witnesses with 'keys rotate"
            + " --witness'.")
public final class ReleaseWitnessCommand extends FleetCommand {
  private final PrivateKeys keys;

  @Parameters(
      paramLabel = "FILE",
      description =
          "The file for the signed head, from which the previous head is also read. Keep it"
              + " on this machine and distribute copies.")
  private Path file = Path.of("");

  @Option(
      names = "--key",
      paramLabel = "KEY",
      required = true,
      description = "The witness's private key.")
  private Path key = Path.of("");

  @Option(
      names = "--root",
      paramLabel = "PUB",
      description =
          "The fleet's first root key, root.pub (default: the one in the fleet directory).")
  private @Nullable Path root;

  public ReleaseWitnessCommand(PrivateKeys keys) {
    this.keys = keys;
  }

  @Override
  public Integer call() {
    SigningKey witness = keys.read(key);
    PublicKeySet first = FleetReleases.firstKey(fleet, root);
    ReleaseLog log =
        withProgress("", status -> new FleetLog(fleet.client(), first, status).verified());
    Instant now = InstantSource.system().instant();
    if (Files.exists(file)) {
      requireContinued(log, before(first.id(), witness));
    }
    write(WitnessedHead.sign(first.id(), log.head(), now, witness));
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("witness", witness.id().hex());
    facts.put("index", log.head().lastIndex());
    facts.put("head", log.head().root().hex());
    facts.put("at", now.toString());
    Resource signed = new Resource(witness.id().hex(), facts);
    return show(signed);
  }

  private WitnessedHead before(KeyId fleetId, SigningKey witness) {
    try {
      return WitnessedHead.verify(
          Files.readAllBytes(file),
          fleetId,
          id -> {
            if (!id.equals(witness.id())) {
              throw new RefusedException(
                  "%s was signed by key %s, not by %s".formatted(file, id, witness.id()));
            }
            return witness.publicKeys();
          });
    } catch (IOException | VerificationException e) {
      throw new RefusedException(
          "%s, which holds this witness's last signed head, can't be read: %s"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static void requireContinued(ReleaseLog log, WitnessedHead before) {
    TreeHead seen = before.head();
    if (log.head().lastIndex() < seen.lastIndex()) {
      throw new RefusedException(
          ("the log was rolled back: this witness signed %d statements at %s, but the fleet"
                  + " returned %d; nothing was signed")
              .formatted(seen.lastIndex(), before.at(), log.head().lastIndex()));
    }
    if (!log.rootAt(seen.lastIndex()).equals(seen.root())) {
      throw new RefusedException(
          ("the log differs from the one this witness signed at %s: head at %d was %s, is"
                  + " %s; nothing was signed")
              .formatted(before.at(), seen.lastIndex(), seen.root(), log.rootAt(seen.lastIndex())));
    }
  }

  private void write(byte[] signed) {
    try {
      DurableFile.replace(file, signed);
    } catch (IOException e) {
      throw Refusals.cannotBe("written", file, e);
    }
  }
}
