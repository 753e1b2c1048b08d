package io.mycelium.audit.attest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.audit.proof.SignedLog;
import io.mycelium.fleet.api.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/**
 * A target for a fuzzer: a proof, which is read or refused with an {@link
 * IllegalArgumentException}. Anybody can found a fleet, so the target also signs the input as a
 * statement, with its own fingerprint in the place of {@code ROOT}.
 */
public final class ProofFuzz {
  private ProofFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    read(input);
    byte[] statement =
        new String(input, ISO_8859_1)
            .replace("ROOT", SignedLog.TRUST.root().id().hex())
            .getBytes(ISO_8859_1);
    read(
        Json.write(Attestation.envelope(statement, SignedLog.TRUST, SignedLog.KEY))
            .getBytes(UTF_8));
  }

  private static void read(byte[] proof) throws IOException {
    Attestation attestation;
    try {
      attestation = Attestation.read(new ByteArrayInputStream(proof));
    } catch (IllegalArgumentException refused) {
      return;
    }
    var _ = attestation.history().allGaps();
  }
}
