package io.mycelium.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.audit.replay.Sboms;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.AuditApi;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AdvisoryTest {
  private static final String LOG4J = "pkg:maven/org.apache.logging.log4j/log4j-core";

  private static Verdict verdict(List<Advisory> advisories, String purl) {
    return Findings.of(advisories, List.of(purl)).verdict();
  }

  private static List<Advisory> osv(String entry) throws IOException {
    return Advisory.ofOsv(
        "{\"id\": \"T-1\", \"affected\": [%s]}".formatted(entry.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource({"deb/debian/a,0", "npm/a,1", "golang/a,1", "generic/a,1"})
  void image_isUndecided_forATypeThatWasNotSearched(String name, int bundles) {
    List<Advisory> asked = List.of(Advisory.typed("pkg:deb/b"), Advisory.typed("pkg:" + name));
    Resource image = Resource.of("a", new AuditApi.UnknownBundleFacts("a", "", List.of("deb")));
    var current = new AuditApi.Libraries(List.of(), List.of(image), List.of(), Sboms.SEARCHED);

    assertThat(Advisory.unsearched(asked, current)).hasSize(bundles);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "pkg:maven/a/b|pkg:maven/a/b@1?type=jar|AFFECTED",
        "pkg:maven/a/b|pkg:maven/a/bc@1|CLEAR",
        "pkg:maven/a/b|pkg:generic/unidentified?file_name=x&prefix=maven/|UNIDENTIFIED",
        "pkg:maven/a.c/b|pkg:generic/unidentified?file_name=x&prefix=maven/a|UNIDENTIFIED",
        "pkg:maven/b|pkg:generic/unidentified?file_name=x&prefix=maven/a|UNIDENTIFIED",
        "pkg:maven/c/b|pkg:generic/unidentified?file_name=x&prefix=maven/a|CLEAR",
        "pkg:npm/b|pkg:generic/unidentified?file_name=x&prefix=maven/|CLEAR",
        "pkg:generic/b|pkg:generic/unidentified?file_name=x&prefix=maven/|UNIDENTIFIED",
        "pkg:npm/b|pkg:generic/unidentified?file_name=x&prefix=|UNIDENTIFIED",
        "pkg:maven/a/b@1.2|pkg:maven/a/b@1.2.0|AFFECTED",
        "pkg:maven/a/b@>=2.0,<2.17.1|pkg:maven/a/b@2.9|AFFECTED",
        "pkg:maven/a/b@>=2.0 <2.17.1|pkg:maven/a/b@2.17.1|CLEAR",
        "pkg:maven/a/b@<=2.0|pkg:maven/a/b@2.0-rc1|AFFECTED",
        "pkg:maven/a/b@<2|pkg:maven/a/b|NO_VERSION",
        "pkg:maven/a/b|pkg:maven/a/b|AFFECTED",
        "pkg:maven/a/b|pkg:maven/other/b@1|CLEAR",
        "pkg:maven/a/b|pkg:maven/b/b@1|SIMILAR_NAME",
        "pkg:maven/b|pkg:maven/a/b@1|SIMILAR_NAME",
        "pkg:pypi/b@<1|pkg:generic/b@2|SIMILAR_NAME",
        "pkg:maven/a/b|pkg:b|UNREADABLE",
        "pkg:cargo/a_b|pkg:cargo/a-b@1.0.0|AFFECTED",
        "pkg:golang/example.org/a/b/v5|pkg:golang/example.org/a/b@v5.0.0#v5|AFFECTED",
        "pkg:deb/debian/ssh@<9.3|pkg:deb/debian/ssh@1:9.2p1-2|UNORDERED",
        "pkg:deb/debian/ssh@<9.1|pkg:deb/debian/ssh@1:9.2p1-2|CLEAR",
        "pkg:deb/debian/a@1.2|pkg:deb/debian/a@1.2-1|UNORDERED",
        "pkg:rpm/fedora/a-b|pkg:rpm/fedora/c@1-2?upstream=a-b-1-2.src.rpm|AFFECTED",
        "pkg:npm/@scope/b@<1.0.0|pkg:npm/%40scope/b@1.0.0-next.1|AFFECTED",
        "pkg:npm/@scope/b|pkg:npm/%40scope/c@1.0.0|CLEAR",
        "pkg:pypi/Some_Name@<1.0|pkg:pypi/some-name@1.0.dev3|AFFECTED",
        "pkg:golang/example.org/m@<0.10.0|pkg:golang/example.org/m@v0.9.0|AFFECTED",
      })
  void typed_matchesTheLibraryInItsRange(String asked, String found, Verdict expected) {
    assertThat(verdict(List.of(Advisory.typed(asked)), found)).isEqualTo(expected);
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
      assertThat(verdict(Advisory.ofOsv(file), LOG4J + "@" + version))
          .as(file)
          .isEqualTo(Verdict.of(expected));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Debian:12,openssl,3.0.11-1,deb/debian/openssl@3.0.11-1~deb12u2,AFFECTED",
    "Debian:12,openssl,3.0.11-1,deb/debian/libssl3@3.0.9-1?arch=amd64&upstream=openssl,AFFECTED",
    "Debian:12,openssl,3.0.11-1,deb/debian/libssl3@3.0.11-1?upstream=openssl,CLEAR",
    "Debian,util-linux,2.39-1,deb/debian/bsdutils@1:2.38-5?upstream=util-linux%402.38-5,AFFECTED",
    "Debian,a,1:2.0-1,deb/debian/a@2.1-1?epoch=1,CLEAR",
    "Alpine:v3.18,openssl,3.1.4-r1,apk/alpine/libssl3@3.1.2-r0?upstream=openssl,AFFECTED",
    "Alpine:v3.18,openssl,3.1.4-r1,apk/alpine/openssl@3.1.4-r0,UNORDERED",
    "Go,stdlib,1.21.6,golang/std@go1.21.5,AFFECTED",
    "Go,stdlib,1.21.6,golang/stdlib@go1.22,CLEAR",
    "Go,example.org/m,1.0.0,golang/example.org/m@(devel),UNORDERED",
    "RubyGems,rails,7.0.0,gem/rails@7.0.0.pre,UNORDERED",
    "RubyGems,rails,7.0.0,gem/rails@7.1.0.pre,CLEAR",
    "Red Hat:9,openssl,1:3.0.7-1,rpm/rhel/openssl@3.0.1-1,SIMILAR_NAME",
    "npm,zlib,2.0.0,pypi/zlib@1.0,CLEAR"
  })
  void ofOsv_findsTheLibraryUnderItsOtherNames_andClearsOnlyWhatItCanOrder(
      String ecosystem, String name, String fixed, String found, Verdict expected)
      throws IOException {
    String entry =
        """
        {'package': {'ecosystem': '%s', 'name': '%s'},
         'ranges': [{'type': 'ECOSYSTEM', 'events': [{'introduced': '0'}, {'fixed': '%s'}]}]}"""
            .formatted(ecosystem, name, fixed);

    assertThat(verdict(osv(entry), "pkg:" + found)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "[]|SEMVER|{'introduced': '1.0.0'}, {'limit': '2.0.0'}|CLEAR",
        "[]|SEMVER|{'introduced': '1.0.0'}, {'limit': '2.0.0'}, {'limit': '3.0.0'}|AFFECTED",
        "[]|SEMVER|{'introduced': '1.0.0'}, {'limit': '*'}|AFFECTED",
        "[]|SEMVER|{'introduced': '0'}, {'fixed': 'next'}|UNORDERED",
        "[]|SEMVER|{'fixed': '3.0.0'}|NO_RANGE",
        "['old']|ECOSYSTEM|{'introduced': '0'}, {'fixed': '1.0.0'}|CLEAR",
        "['release-2']|GIT|{'introduced': '0'}, {'fixed': '1a2b'}|NO_RANGE",
        "['v2.0.0']|GIT|{'introduced': '0'}, {'fixed': '1a2b'}|AFFECTED"
      })
  void ofOsv_followsLimits_andLeavesCommitsUndecided(
      String versions, String type, String events, Verdict expected) throws IOException {
    String entry =
        "{'package': {'purl': 'pkg:npm/a'}, 'versions': %s, 'ranges': [{'type': '%s', 'events': [%s]}]}"
            .formatted(versions, type, events);

    assertThat(verdict(osv(entry), "pkg:npm/a@2.0.0")).isEqualTo(expected);
  }

  @Test
  void ofOsv_thatNamesNoPackage_isUndecided() throws IOException {
    for (List<Advisory> advisories :
        List.of(
            osv("{'versions': ['1']}"), Advisory.ofOsv("{\"id\": \"T-1\", \"modified\": \"\"}"))) {
      assertThat(Findings.of(advisories, List.of()).verdict()).isEqualTo(Verdict.NO_PACKAGE);
    }
  }

  @Test
  void ofOsv_anotherKindOfJson_isRefused() {
    assertThatThrownBy(() -> Advisory.ofOsv("{\"results\": []}"))
        .hasMessageContaining("no advisories");
  }
}
