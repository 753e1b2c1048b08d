package io.mycelium.cli.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Version;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NextVersionTest {
  @ParameterizedTest
  @CsvSource({
    "1.0.0-SNAPSHOT, '', 1.0.0",
    "1.0.0-SNAPSHOT, 1.0.0, 1.0.1",
    "1.0.0, 1.0.10 1.0.9, 1.0.11",
    "1.0.0, 1.0.0-rc.1, 1.0.0",
    "2.0.0, 1.0.7, 2.0.0",
    "1.0.0, 3.1.0, 3.1.1"
  })
  void next_isAReleaseAboveAllPublishedVersions(String project, String published, String next) {
    List<Version> versions =
        Stream.of(published.split(" ")).filter(v -> !v.isEmpty()).map(Version::parse).toList();

    assertThat(NextVersion.next(Version.parse(project), versions)).hasToString(next);
  }
}
