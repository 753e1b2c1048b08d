package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BackupContentsTest {
  @Test
  void contents_mayListAHundredThousandBundles() {
    List<BackupContents.Entry> entries =
        Stream.concat(
                Stream.of("fleet.json", BackupContents.JOURNAL),
                IntStream.range(0, 100_000).mapToObj(each -> "source/" + each))
            .map(name -> new BackupContents.Entry(name, 0, ""))
            .toList();

    assertThatCode(new BackupContents(1, 1, "fleet", "", entries)::check)
        .doesNotThrowAnyException();
  }
}
