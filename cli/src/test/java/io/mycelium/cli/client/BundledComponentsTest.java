package io.mycelium.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BundledComponentsTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an older one,                word-count-wasm, 1.0.0,        1.0.0,  true",
    "an older one that is yanked, word-count-wasm, 1.0.0,        none,   true",
    "a newer one that is yanked,  word-count-wasm, 1.0.0 9.0.0,  1.0.0,  true",
    "a newer one of its own,      word-count-wasm, 1.0.0 10.0.0, 10.0.0, false",
    "only a newer one and yanked, word-count-wasm, 9.0.0,        none,   false",
    "the same,                    word-count-wasm, 1.0.0 2.0.0,  2.0.0,  false",
    "the same but yanked,         word-count-wasm, 1.0.0 2.0.0,  1.0.0,  false",
    "another component,           other,           1.0.0,        1.0.0,  false"
  })
  void isUpdate_forAFleetThatHas(
      String what, String component, String versions, String latest, boolean update)
      throws IOException {
    Declaration bundled =
        PreparedBundle.read(Path.of("../components/word-count-wasm/bundle"))
            .declaration()
            .withVersion(Version.parse("2.0.0"));
    Resource known =
        new Resource(
            component, Map.of("versions", List.of(versions.split(" ", -1)), "latest", latest));

    assertThat(BundledComponents.isUpdate(bundled, Json.MAPPER.valueToTree(List.of(known))))
        .as(what)
        .isEqualTo(update);
  }
}
