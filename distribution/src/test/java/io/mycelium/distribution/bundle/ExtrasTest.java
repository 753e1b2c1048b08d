package io.mycelium.distribution.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.trust.SigningKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExtrasTest {
  private static final Declaration PLAIN =
      DeclarationJson.read(
          """
          {"prepared": 1, "component": "a", "version": "1.0.0", "mainClass": "a.A", "moduleName": "a",
           "api": "*", "platform": "any", "dependencies": [], "provides": [], "requires": [],
           "retentionSeconds": 1, "memoryBytes": 0, "operations": {"put": "", "status": ""}}
          """
              .getBytes(UTF_8));

  @Test
  void extras_surviveTheDeclarationAndTheManifest(@TempDir Path folder) throws IOException {
    Declaration declared =
        PLAIN.withExtras(
            new Extras(
                1L << 40,
                2,
                List.of("submit-tasks", "read-audit"),
                Map.of("put", "key:text ttl?:number", "status", "")));
    Manifest manifest =
        new PreparedBundle(
                declared.asRestricted(),
                Map.of("lib/a.jar", Files.writeString(folder.resolve("a"), "a")))
            .sign(SigningKey.generate(new SecureRandom()), folder.resolve("a.bundle"));

    assertThat(DeclarationJson.read(DeclarationJson.write(declared))).isEqualTo(declared);
    assertThat(ManifestCodec.decode(ManifestCodec.encode(manifest)).declaration().extras())
        .isEqualTo(declared.extras());
  }

  @Test
  void extras_thatAreMisspelt_areRefusedByName() {
    assertThatThrownBy(() -> new Extras(0, 0, List.of("root"), Map.of()))
        .hasMessageContaining(
            "'root' is none of [kubernetes, manage-updates, read-audit, run-commands, run-steps, submit-tasks]");
    assertThatThrownBy(() -> new Extras(0, 0, List.of(), Map.of("put", "key:string")))
        .hasMessageContaining("input 'key:string'");
    assertThatThrownBy(() -> PLAIN.withExtras(new Extras(0, 0, List.of(), Map.of("get", ""))))
        .hasMessageContaining("'get', which is not an operation");
  }

  @Test
  void extension_survivesTheDeclarationAndTheManifest(@TempDir Path folder) throws IOException {
    String json =
        "{\r\n \"commands\": [{\"name\": \"put\", \"description\": \"Grüße\", \"run\": \"put\"}]}\r\n";
    Declaration declared = PLAIN.withExtension(json);
    Manifest manifest =
        new PreparedBundle(
                declared, Map.of("lib/a.jar", Files.writeString(folder.resolve("a"), "a")))
            .sign(SigningKey.generate(new SecureRandom()), folder.resolve("a.bundle"));

    assertThat(DeclarationJson.read(DeclarationJson.write(declared))).isEqualTo(declared);
    assertThat(ManifestCodec.decode(ManifestCodec.encode(manifest)).declaration())
        .isEqualTo(declared);
    assertThatThrownBy(() -> PLAIN.withExtension(json.replace("\"put\"}", "\"get\"}")))
        .hasMessage("'get' is none of the declared operations [put, status]");
  }
}
