package io.mycelium.distribution.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FileClaimsTest {
  private static final StoredFile OUTPUT = new StoredFile(Digest.of(new byte[1]), 1);

  private long nowMs;
  private final FileClaims claims = new FileClaims(() -> nowMs);

  @Test
  void claim_onABusyNode_staysWhileAnAttemptOfItsTaskRuns_andUntilItsOutcomeIsRecorded() {
    Runnable first = claims.hold("slow");
    Runnable second = claims.hold("slow");
    claims.addOutputs("slow", List.of(OUTPUT));
    first.run();

    storeManyAfter(FileClaims.NAMED_WITHIN.toMillis());
    assertThat(owners()).containsExactly("slow");
    second.run();
    storeManyAfter(FileClaims.NAMED_WITHIN.toMillis() - 1);
    assertThat(owners()).containsExactly("slow");
    storeManyAfter(1);
    assertThat(owners()).isEmpty();
  }

  private void storeManyAfter(long millis) {
    nowMs += millis;
    claims.addOutputs("other", Collections.nCopies(300_000, FileFolder.EMPTY));
  }

  private List<String> owners() {
    List<String> owners = new ArrayList<>();
    claims.forEach(List.of(OUTPUT.digest()), (_, owner) -> owners.add(owner));
    return owners;
  }
}
