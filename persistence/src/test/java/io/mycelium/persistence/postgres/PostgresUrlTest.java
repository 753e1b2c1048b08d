package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PostgresUrlTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          postgres://app@db | postgresql://app@db:5432/app | ''
          postgresql://app:p%40s+s@a:1,[::1]/my%20db | postgresql://app@a:1,[::1]:5432/my%20db | p@s+s
          postgresql://app:p@ss@db/fleet | postgresql://app@db:5432/fleet | p@ss
          postgresql://me@corp:pw@db/fleet | postgresql://me%40corp@db:5432/fleet | pw
          jdbc:postgresql://db/fleet?user=app&password=pw&sslmode=require | postgresql://app@db:5432/fleet?sslmode=require | pw
          postgresql://app@db/fleet?target_session_attrs=read-write&schema=a | postgresql://app@db:5432/fleet?schema=a | ''
          """)
  void parse_takesTheUsualForms_andKeepsThePasswordApart(
      String url, String shown, String password, @TempDir Path folder) {
    PostgresSettings settings = PostgresUrl.parse(url, Map.of());
    settings.write(folder.resolve("connection"));

    assertThat(settings).hasToString(shown);
    assertThat(settings.password()).isEqualTo(password);
    assertThat(PostgresSettings.read(folder.resolve("connection"))).contains(settings);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgresql://app:se/cret@db/fleet",
        "postgresql://app:se?cret=1@db/fleet",
        "postgresql://app:se/cret?a=1@db/fleet",
        "postgresql://app:se%cret@db/fleet",
        "postgresql://app:secret/fleet",
        "postgresql://app:secret@/fleet",
        "postgresql://app@db/fleet?password=se&cret",
        "postgresql:/app:secret@db/fleet",
        "postgresql://app:secret@db/fleet?sslmode=yes",
        "postgresql://app:secret@db/fleet?sslmode=verify-ca",
        "postgresql://app:secret@db/fleet?socketFactory=a.B",
        "postgresql://app:secret@db/fleet?schema=a\"b"
      })
  void parse_ofAWrongUrl_neverRepeatsThePassword(String url) {
    assertThatThrownBy(() -> PostgresUrl.parse(url, Map.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasNoCause()
        .message()
        .doesNotContain("cret", ":se");
  }

  @Test
  void parse_prefersTheUrlToTheEnvironment() {
    Map<String, String> environment =
        Map.of("PGUSER", "env", "PGPASSWORD", "pw\r\n", "PGSSLMODE", "require");

    assertThat(PostgresUrl.parse("postgresql://db/fleet", environment))
        .isEqualTo(PostgresUrl.parse("postgresql://env:pw@db/fleet?sslmode=require", Map.of()));
    String whole = "postgresql://own:other@db/fleet?sslmode=disable";
    assertThat(PostgresUrl.parse(whole, environment)).isEqualTo(PostgresUrl.parse(whole, Map.of()));
  }

  @Test
  void parse_withLibpqsDefaultAuthorities_verifiesAlsoForRequire(@TempDir Path home)
      throws IOException {
    Path file =
        Files.createFile(Files.createDirectory(home.resolve(".postgresql")).resolve("root.crt"));

    assertThat(
            PostgresUrl.parse(
                    "postgresql://db/fleet?sslmode=require", Map.of("HOME", home.toString()))
                .address()
                .authorities())
        .contains(file.toString());
  }

  @Test
  void passwordFile_givesTheFirstMatch_unlessOthersMayReadIt(@TempDir Path home)
      throws IOException {
    Path file = home.resolve(".pgpass");
    Files.writeString(
        file,
        "\uFEFFb:5433:*:app:a\\:b\\\\ c\r\n# x\r\n\\:\\:1:*:*:*:six\r\nshort\r\n*:*:fleet:*:any");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    Function<String, String> password =
        url -> PostgresUrl.parse("postgresql://" + url, Map.of("HOME", home.toString())).password();

    assertThat(password.apply("app@a,b:5433/other")).isEqualTo("a:b\\ c");
    assertThat(password.apply("app@[::1]/fleet")).isEqualTo("six");
    assertThat(password.apply("app@b/fleet")).isEqualTo("any");
    assertThat(password.apply("app@b/other")).isEmpty();
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(password.apply("app@b/fleet")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "fsync, off, fsync is off",
    "full_page_writes, off, full_page_writes is off",
    "synchronous_commit, off, a crash can lose",
    "synchronous_commit, local, a failover can lose",
    "synchronous_commit, remote_write, power loss of both",
    "synchronous_standby_names, '', a failover or the loss of the disk"
  })
  void health_namesEachSettingThatCanLoseCommits(String name, String value, String says) {
    Map<String, String> settings = new HashMap<>();
    PostgresHealth.SETTINGS.forEach(each -> settings.put(each, "on"));
    settings.put("default_transaction_read_only", "off");
    assertThat(PostgresHealth.judge("db", settings, true).durable()).isTrue();
    settings.put(name, value);

    assertThat(PostgresHealth.judge("db", settings, true))
        .matches(health -> health.usable() && !health.durable() && health.text().contains(says))
        .matches(health -> health.text().contains("a provider's storage"));
  }

  @Test
  void health_ofAReadOnlyPrimary_isUnusable() {
    String name = "default_transaction_read_only";

    assertThat(PostgresHealth.SETTINGS).contains(name);
    assertThat(PostgresHealth.judge("db", Map.of(name, "on"), true))
        .matches(health -> !health.usable() && health.text().contains(name));
  }
}
