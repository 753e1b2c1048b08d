package io.mycelium.node.attempt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.file.FileStoreException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FileRetriesTest {
  @Test
  void messages_afterAFailure_haveTheTryAndTheReason() {
    List<String> messages = new ArrayList<>();
    Iterator<Long> tries = List.of(1L, 2L).iterator();

    FileRetries.download(
        "fetching",
        bytes -> {
          bytes.verified(tries.next() << 20, 2 << 20);
          if (tries.hasNext()) {
            throw new FileStoreException(FileStoreException.Reason.UNAVAILABLE, "it is down");
          }
        },
        messages::add);

    assertThat(messages)
        .containsExactly(
            "fetching: 1 of 2 MiB",
            "fetching (try 1): waits, because it is down",
            "fetching (try 2): 2 of 2 MiB; the last try failed: it is down");
  }
}
