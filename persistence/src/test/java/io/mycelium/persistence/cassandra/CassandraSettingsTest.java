package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CassandraSettingsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cassandra://db/fleet | cassandra://db:9042/fleet",
        "Cassandra://app@a:1,[::1]/Fleet_1/ | cassandra://app@a:1,[::1]:9042/fleet_1"
      })
  void address_asPeopleWriteIt_isNormalized(String typed, String normal) {
    assertThat(CassandraAddress.parse(typed))
        .hasToString(normal)
        .isEqualTo(CassandraAddress.parse(normal));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "db:9042/fleet | write cassandra://HOST:PORT/KEYSPACE",
        "cassandra://db:9042 | write cassandra://HOST:PORT/KEYSPACE",
        "cassandra://db:70000/fleet | port from 1 to 65535",
        "cassandra://db/my-fleet | be the keyspace",
        "cassandra://db/a\";DROP | be the keyspace",
        "cassandra://db/system_auth | be the keyspace",
        "cassandra://app:hunter2@db/fleet | must not contain a password",
        "cassandra://app:/hunter2@db/fleet | must not contain a password",
        "cassandra://db/fleet?password=hunter2 | must not contain a password"
      })
  void address_thatIsWrong_isRefusedWithoutItsPassword(String typed, String remedy) {
    assertThatThrownBy(() -> CassandraAddress.parse(typed))
        .hasMessageContaining(remedy)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void password_fromAFile_reachesThePrivateConnectionFileWhole() throws IOException {
    Files.writeString(folder.resolve("secret"), "\uFEFF pä\\ss=word \r\n");
    Config set =
        ConfigFactory.parseString("user = app, password-file = secret")
            .withFallback(ConfigFactory.load().getConfig(CassandraSettings.PATH));
    var settings =
        CassandraSettings.from(
            CassandraAddress.parse("cassandra://db/fleet"), set, folder, "other");

    Path file = folder.resolve("connection");
    settings.write(file);

    assertThat(settings.password()).isEqualTo(" pä\\ss=word ");
    assertThat(settings).hasToString("cassandra://db:9042/fleet");
    assertThat(CassandraSettings.read(file)).contains(settings);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void schema_isTheOneInTheDocumentation() throws IOException {
    assertThat(Files.readString(Path.of("../docs/operating/cassandra.md")))
        .contains(Keyspace.schema());
  }
}
