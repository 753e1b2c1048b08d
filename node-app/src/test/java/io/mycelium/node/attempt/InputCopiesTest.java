package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileStoreException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputCopiesTest {
  private final InputCopies copies = new InputCopies(_ -> 1_100, 100);

  @Test
  void reserve_whileOthersHoldHalfOfTheRoom_waitsUntilTheirFolderIsDeleted(@TempDir Path root)
      throws IOException {
    Path first = Files.createDirectory(root.resolve("first"));
    Path second = Files.createDirectory(root.resolve("second"));
    copies.reserve(first, 300);

    assertThat(refusal(second, 300)).isEqualTo(Reason.UNAVAILABLE);

    Files.delete(first);
    copies.reserve(second, 1_000);
    assertThat(refusal(root, 1)).isEqualTo(Reason.UNAVAILABLE);
  }

  @Test
  void reserve_ofMoreThanTheDiskHas_isRefused(@TempDir Path root) {
    assertThat(refusal(root, 1_001)).isEqualTo(Reason.NO_ROOM);
  }

  private Reason refusal(Path folder, long bytes) {
    return catchThrowableOfType(FileStoreException.class, () -> copies.reserve(folder, bytes))
        .reason();
  }

  @Test
  void disk_belowItsReserve_explainsAFailureOnlyWhenWritesFail(@TempDir Path attempts) {
    long reserve = 256L << 20;

    assertThat(new InputCopies(_ -> reserve / 2, reserve).isFull(attempts)).isFalse();
    assertThat(new InputCopies(_ -> 4_096, reserve).isFull(attempts)).isTrue();
  }
}
