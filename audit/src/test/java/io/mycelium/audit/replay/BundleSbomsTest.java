package io.mycelium.audit.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.audit.packages.Unidentified;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BundleSbomsTest {
  @Test
  void purls_ofAnSbomThatIsNotWhole_showThat() {
    String sbom =
        """
        {"bomFormat": "CycloneDX", "compositions": [{"aggregate": "incomplete"}]}""";

    assertThat(BundleSboms.purls(sbom.getBytes(StandardCharsets.UTF_8)).orElseThrow())
        .containsExactly(Unidentified.purl(Sboms.FILE, ""));
    for (String bad : List.of("", sbom + sbom, sbom.replace("]}", "], \"components\": 1}"))) {
      assertThat(BundleSboms.purls(bad.getBytes(StandardCharsets.UTF_8))).isEmpty();
    }
  }

  @Test
  void purls_ofSoftwareWithoutOne_areGeneric() {
    String sbom =
        """
        {"bomFormat": "CycloneDX", "components": [
          {"name": "a", "purl": "pkg:npm/a@1", "components": [{"name": "b c", "version": "1+2"}]},
          {"name": "d", "purl": ""}, {"name": "/etc/hosts", "type": "file"}]}""";

    assertThat(BundleSboms.purls(sbom.getBytes(StandardCharsets.UTF_8)).orElseThrow())
        .containsExactly("pkg:npm/a@1", "pkg:generic/b%20c@1%2B2", "pkg:generic/d");
  }
}
