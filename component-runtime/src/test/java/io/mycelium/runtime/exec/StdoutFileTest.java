package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.mask.MaskFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StdoutFileTest {
  private static final String ENV =
      """
      # production
      DB_HOST=localhost
      REPLICA_HOST=db.c9akciq32xyz.example
      MODEL=small-4o-mini
      API_URL=https://api.example/v1/notifications
      DB_PASSWORD=made-up-word
      PIN=9173
      STRIPE=live_4eC39HqLyjWD
      DB_URL=postgres://app:other-word@db.example/app
      HOOK_URL=https://chat.example/T01/madeUpHook1357
      """;
  private static final String JSON =
      """
      {
        "type": "service_account",
        "token_uri": "https://login.example/token",
        "private_key": "-----BEGIN KEY-----\\nmadeupmadeup\\n-----END KEY-----\\n"
      }
      """;

  @TempDir private Path folder;

  private boolean hasSecrets(String printed) throws IOException {
    MaskFile mask = new MaskFile(folder);
    mask.write(
        Stream.of(
                ENV,
                JSON,
                "NAME=whole",
                "packages:\n  - guest-agent\nrun: |\n  done",
                "passwords:\n  - listed-word\nhosts:\n  - listed-host",
                "#hashed-word!\n[bracketed-word\n[production]",
                "first phrase\nsecond phrase",
                "b25lIGtleQ==\nbWFkZXVwMQ==")
            .map(value -> value.getBytes(UTF_8))
            .toList());
    StdoutFile stdout = new StdoutFile(folder);
    Files.writeString(stdout.path(), "<" + printed + ">");
    assertThat(mask.read().apply(printed)).as("the log").contains("***");
    return stdout.hasSecrets(mask.read());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "DB_HOST=localhost",
        "# production",
        "db.c9akciq32xyz.example",
        "small-4o-mini",
        "https://api.example/v1/notifications",
        "service_account",
        "my-guest-agent is done",
        "listed-host",
        "[production]",
        "https://login.example/token"
      })
  void ordinaryValue_ofASecretFile_mayBeInAResult(String printed) throws IOException {
    assertThat(hasSecrets(printed)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "made-up-word",
        "bWFkZS11cC13b3Jk",
        "PIN=9173",
        "live_4eC39HqLyjWD",
        "other-word",
        "/T01/madeUpHook1357",
        "madeupmadeup",
        "NAME=whole",
        "second phrase",
        "listed-word",
        "#hashed-word!",
        "[bracketed-word",
        "bWFkZXVwMQ=="
      })
  void credential_mayNot(String printed) throws IOException {
    assertThat(hasSecrets(printed)).isTrue();
  }
}
