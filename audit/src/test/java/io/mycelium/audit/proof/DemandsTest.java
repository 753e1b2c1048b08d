package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.fleet.api.EventFilter;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.NodeNames;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a reader holds against an export: witnesses, and revocations from a newer log. */
final class DemandsTest {
  private static final SigningKey WITNESS = SigningKey.generate(new SecureRandom());

  private final H2Log h2;
  private final SignedLog log;

  DemandsTest(@TempDir Path folder) throws IOException {
    h2 = new H2Log(folder.resolve("journal"));
    log = new SignedLog(h2.store(), folder);
    log.run("first");
    log.signer().sign();
  }

  @AfterEach
  void stop() {
    h2.close();
  }

  private Verdict verify(Path file, Countersignature witnessed) {
    return Verifier.ofFile(file, new Demands(Map.of(), List.of(witnessed)), _ -> {});
  }

  private Countersignature witness() {
    return Countersignature.verify(
        Countersignature.sign(
            SignedLog.TRUST, Objects.requireNonNull(log.verify().lastGood()), log.now(), WITNESS),
        WITNESS.publicKeys());
  }

  @Test
  void witnessedCheckpoint_isExtendedByLaterLogs_butNotByEarlierOrRewrittenOnes()
      throws IOException {
    Path earlier = log.export();
    log.run("second");
    log.signer().sign();
    Countersignature seen = witness();
    log.run("third");
    Countersignature ofAFork =
        new Countersignature(seen.witness(), seen.authority(), 5, seen.root(), seen.at());
    Path digests =
        log.export(
            new ExportOrder(
                ExportOrder.Format.DIGESTS, null, null, false, List.of(5L), EventFilter.NONE));

    assertThat(verify(digests, seen)).returns(null, Verdict::fault).returns(0L, Verdict::events);
    assertThat(verify(log.export(), seen).notes())
        .anyMatch(note -> note.endsWith("extends them by 3 that it has not seen"));
    assertThat(verify(earlier, seen).fault()).asString().contains("signed 6 events", "has only 3");
    assertThat(verify(digests, ofAFork).fault()).asString().contains("rewritten");
  }

  @Test
  void revokedKey_vouchesForNoLaterCheckpointOrFile() throws IOException {
    Path before = log.export();
    Demands newer =
        new Demands(
            Map.of(Objects.requireNonNull(log.verify().lastGood()).node(), log.now().plusMillis(1)),
            List.of());
    log.run("forged");
    log.signer().sign();

    Verdict after = Verifier.ofFile(log.export(), newer, _ -> {});

    assertThat(Verifier.ofFile(before, newer, _ -> {}).fault()).isNull();
    assertThat(after.fault()).asString().contains("whose key was revoked");
    assertThat(after.lastGood()).returns(3L, Checkpoint::size);
  }

  @Test
  void annex_isReadBack() throws IOException {
    log.annex =
        new ExportAnnex(
            new NodeNames(Map.of("a".repeat(64), "node-1")),
            Map.of(Digest.of(new byte[0]), List.of("pkg:npm/b@1", "pkg:npm/a@1")));
    Path file = log.export();

    assertThat(Verifier.ofFile(file, _ -> {}).fault()).isNull();
    try (ExportReader reader = ExportReader.open(file)) {
      assertThat(reader.header().annex()).isEqualTo(log.annex);
    }
  }
}
