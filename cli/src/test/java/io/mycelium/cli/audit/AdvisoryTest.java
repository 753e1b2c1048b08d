package io.mycelium.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AdvisoryTest {
  private static final String LOG4J = "pkg:maven/org.apache.logging.log4j/log4j-core";

  private static boolean affects(List<Advisory> advisories, String purl) {
    return advisories.stream()
        .anyMatch(each -> each.affects().test(PackageUrl.parse(purl).orElseThrow()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pkg:maven/a/b|pkg:maven/a/b@1?type=jar|true",
        "pkg:maven/a/b|pkg:maven/a/bc@1|false",
        "pkg:maven/a/b@1.2|pkg:maven/a/b@1.2.0|true",
        "pkg:maven/a/b@>=2.0,<2.17.1|pkg:maven/a/b@2.9|true",
        "pkg:maven/a/b@>=2.0 <2.17.1|pkg:maven/a/b@2.17.1|false",
        "pkg:maven/a/b@<=2.0|pkg:maven/a/b@2.0-rc1|true",
        "pkg:maven/a/b@<2|pkg:maven/a/b|true",
        "pkg:npm/@scope/b@<1.0.0|pkg:npm/%40scope/b@1.0.0-next.1|true",
        "pkg:npm/@scope/b|pkg:npm/%40scope/c@1.0.0|false",
        "pkg:pypi/Some_Name@<1.0|pkg:pypi/some-name@1.0.dev3|true",
        "pkg:golang/example.org/m@<0.10.0|pkg:golang/example.org/m@v0.9.0|true",
      })
  void typed_matchesTheLibraryInItsRange(String asked, String found, boolean expected) {
    assertThat(affects(List.of(Advisory.typed(asked)), found)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log4j",
        "pkg:maven/a/b@^1.2",
        "pkg:maven/a/b@[1,2)",
        "pkg:maven/a/b@1.x",
        "pkg:maven/a/b@1,2"
      })
  void typed_thatWouldMatchNothing_isRefused(String asked) {
    assertThatThrownBy(() -> Advisory.typed(asked))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("give");
  }

  @ParameterizedTest
  @CsvSource({
    "2.0-alpha1,false",
    "2.0-beta9,true",
    "2.3.1,false",
    "2.4,true",
    "2.12.1,true",
    "2.12.2,false",
    "9,true"
  })
  void ofOsv_followsUnsortedEventsAndListedVersions(String version, boolean expected)
      throws IOException {
    String record =
        """
        {"id": "TEST-1", "affected": [{"package": {"ecosystem": "Maven", "name": "org.apache.logging.log4j:log4j-core"}, "versions": ["9"],
          "ranges": [{"type": "ECOSYSTEM", "events": [{"introduced": "2.4"}, {"last_affected": "2.12.1"}, {"fixed": "2.3.1"}, {"introduced": "2.0-beta9"}]}]}]}
        """;

    for (String file :
        List.of(record, "[" + record + "]", record + record, "{\"vulns\": [" + record + "]}")) {
      assertThat(affects(Advisory.ofOsv(file), LOG4J + "@" + version)).as(file).isEqualTo(expected);
    }
  }

  @Test
  void ofOsv_anotherKindOfJson_isRefused() {
    assertThatThrownBy(() -> Advisory.ofOsv("{\"results\": []}"))
        .hasMessageContaining("no advisories");
  }
}
