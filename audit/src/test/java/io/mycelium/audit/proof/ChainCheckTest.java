package io.mycelium.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.persistence.StoredRow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChainCheckTest {
  @Test
  void chain_whoseHeadWasForgotten_isContinuedFromTheStore(@TempDir Path folder) {
    try (H2Log h2 = new H2Log(folder)) {
      SignedLog log = new SignedLog(h2.store(), folder);
      log.begin("long");
      log.run("short");
      log.end("long");
      List<StoredRow> feed = log.feed();
      StoredRow last = feed.getLast();
      ChainCheck check = new ChainCheck(h2.store().reader(), 1, false);
      assertThat(feed).allSatisfy(row -> assertThat(check.add(row, row.digest())).isEmpty());

      h2.delete(feed.get(1));

      assertThat(new ChainCheck(h2.store().reader(), 1, false).add(last, last.digest()))
          .isPresent();
    }
  }
}
