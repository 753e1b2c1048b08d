package io.mycelium.persistence.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.SparePorts;
import io.mycelium.persistence.JournalUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that demands TLS and a login. */
@Tag("cassandra")
class CassandraLoginTest {
  /** Of the role that every new Cassandra has. */
  private static final String FIRST_ROLE = "cassandra";

  @TempDir private Path folder;

  @Test
  void connection_needsTheRightAuthorityAndPassword() throws Exception {
    String trusted = certificate("server");
    String yaml =
        """
        authenticator: PasswordAuthenticator
        client_encryption_options: {enabled: true, optional: false, keystore: '%s', keystore_password: secret, store_type: PKCS12}
        """
            .formatted(folder.resolve("server.p12"));
    try (CassandraServer server =
        new CassandraServer("127.0.0.1", SparePorts.next(), "127.0.0.1", yaml).awaitReady()) {
      CassandraAddress address = CassandraAddress.parse(server.newAddress());
      var right = new CassandraSettings(address, "", 0, FIRST_ROLE, FIRST_ROLE, true, trusted);
      // The server creates its first role shortly after it starts.
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(create(right)).isEqualTo("replicas: 1"));

      assertThat(
              create(new CassandraSettings(address, "", 0, FIRST_ROLE, "hunter2", true, trusted)))
          .contains("refused the password of user 'cassandra'", CassandraSettings.PASSWORD_VARIABLE)
          .doesNotContain("hunter2");
      assertThat(create(new CassandraSettings(address, "", 0, "", "", true, trusted)))
          .contains("needs a login");
      assertThat(
              create(
                  new CassandraSettings(
                      address, "", 0, FIRST_ROLE, FIRST_ROLE, true, certificate("other"))))
          .startsWith("TLS with " + address + " failed");
      assertThat(create(new CassandraSettings(address, "", 0, FIRST_ROLE, FIRST_ROLE, false, "")))
          .contains("no Cassandra answers", "mycelium.journal.cassandra.tls");
    }
  }

  private String create(CassandraSettings settings) {
    settings.write(folder.resolve("connection"));
    try (Keyspace keyspace =
        new Keyspace(CassandraSettings.read(folder.resolve("connection")).orElseThrow())) {
      keyspace.create();
      return "replicas: " + keyspace.replicas();
    } catch (JournalUnavailableException e) {
      return e.getMessage();
    }
  }

  /** Makes a key store with a self-signed certificate; returns the certificate's PEM file. */
  private String certificate(String name) throws Exception {
    String store = " -alias key -storepass secret -keystore %s.p12".formatted(name);
    keytool(
        "-genkeypair -keyalg EC -dname CN=%s -ext SAN=ip:127.0.0.1,dns:localhost".formatted(name)
            + store);
    keytool("-exportcert -rfc -file %s.pem".formatted(name) + store);
    return folder.resolve(name + ".pem").toString();
  }

  private void keytool(String arguments) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
    command.addAll(List.of(arguments.split(" ", -1)));
    assertThat(new ProcessBuilder(command).directory(folder.toFile()).start().waitFor()).isZero();
  }
}
