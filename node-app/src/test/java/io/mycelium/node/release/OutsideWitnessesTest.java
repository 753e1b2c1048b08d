package io.mycelium.node.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.TreeHead;
import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OutsideWitnessesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final KeyId FLEET = KeyId.of(Digest.of(new byte[] {1}));
  private static final TreeHead HEAD = new TreeHead(3, Digest.of(new byte[] {3}));

  @TempDir private Path temp;

  private SourceSettings place(String name, SigningKey witness, Instant at) throws IOException {
    Path file = temp.resolve(name);
    Files.write(file, WitnessedHead.sign(FLEET, HEAD, at, witness));
    return SourceSettings.of(file.toUri());
  }

  @Test
  void read_fromSeveralPlaces_hasTheNewestWordOfEachWitnessThatTheRootNames() throws IOException {
    SigningKey ada = SigningKey.generate(new SecureRandom());
    SigningKey stranger = SigningKey.generate(new SecureRandom());
    List<SourceSettings> places =
        Stream.of(
                place("old", ada, NOW.minusSeconds(9)),
                place("new", ada, NOW),
                place("stranger", stranger, NOW),
                SourceSettings.of(temp.resolve("missing").toUri()))
            .toList();

    assertThat(new OutsideWitnesses(places).read(FLEET, KeyGroup.of(ada.publicKeys())))
        .containsExactly(new WitnessedHead(ada.id(), HEAD, NOW));
  }
}
