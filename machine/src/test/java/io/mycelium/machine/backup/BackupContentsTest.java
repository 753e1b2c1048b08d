package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.mycelium.fleet.api.Json;
import java.io.IOException;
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

    assertThatCode(new BackupContents(1, 1, "fleet", "", entries, List.of())::check)
        .doesNotThrowAnyException();
  }

  @Test
  void contents_thatRecordNoOmissions_nameNone() throws IOException {
    String index =
        """
        {"format": 1, "layout": 1, "fleet": "f", "createdAt": "", "entries": []}
        """;

    assertThat(Json.MAPPER.readValue(index, BackupContents.class).omissions()).isEmpty();
  }
}
