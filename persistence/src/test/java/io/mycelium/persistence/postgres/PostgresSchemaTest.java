package io.mycelium.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mycelium.distribution.SparePorts;
import io.mycelium.persistence.JournalLogin;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.JournalStore;
import io.mycelium.persistence.JournalUnavailableException;
import io.mycelium.persistence.StoreContract;
import io.mycelium.runtime.event.Openness;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("postgresql")
final class PostgresSchemaTest {
  private final PostgresServer server = PostgresServer.shared();

  private static String init(String address) {
    try (JournalSpace schema = PostgresServer.settings(address).space()) {
      return schema.init();
    }
  }

  private static String refusal(String address) {
    return catchThrowableOfType(JournalUnavailableException.class, () -> init(address)).toString();
  }

  private String at(String login, String database) {
    return "postgresql://%s@127.0.0.1:%d/%s".formatted(login, server.port(), database);
  }

  @Test
  void init_withWrongInput_namesTheRemedyAndNoPassword() {
    server.admin("CREATE DATABASE latin OWNER fleet TEMPLATE template0 ENCODING 'LATIN1'");
    server.admin("CREATE SCHEMA shop; CREATE TABLE shop.orders (id int)");

    assertThat(refusal(at("fleet:s3cret", "fleet")))
        .contains("refused user 'fleet'", "PGPASSWORD")
        .doesNotContain("s3cret");
    assertThat(refusal(at("fleet", "fleet"))).contains("PGPASSWORD");
    assertThat(refusal(at("fleet:fleet", "none"))).contains("createdb --owner fleet none");
    assertThat(refusal(at("fleet:fleet", "latin"))).contains("LATIN1", "--encoding UTF8");
    assertThat(refusal(at("fleet:fleet", "fleet?schema=shop"))).contains("is not empty", "orders");
    assertThat(refusal(at("fleet:fleet", "fleet?sslmode=verify-full"))).contains("sslmode=disable");
    assertThat(refusal(at("fleet:fleet", "fleet?sslmode=require"))).contains("sslmode");
    assertThat(refusal("postgresql://fleet@127.0.0.1:%d/fleet".formatted(SparePorts.next())))
        .contains("does not answer", "Connection refused");
  }

  @Test
  void init_byAUserWhoOwnsNothing_worksAfterTheRemedy() {
    server.admin(
        "CREATE ROLE guest LOGIN PASSWORD 'guest'; ALTER ROLE guest SET default_transaction_isolation = serializable");
    String address = at("guest:guest", "fleet?schema=guests");
    String isolation = refusal(address).replaceFirst(".*; run: ", "");
    server.admin("SET ROLE guest; " + isolation);
    server.admin(refusal(address).replaceFirst(".*owner run: ", ""));

    assertThat(init(address)).contains("is initialized").doesNotContain(":guest");
    assertThat(init(address)).contains("was initialized already");

    server.admin("UPDATE guests.state SET version = 2");
    assertThat(refusal(address)).contains("schema version 2, this program uses 1");
  }

  @Test
  void ids_inADatabaseWithALanguage_areSortedByTheirCharacters() {
    server.admin(
        "CREATE DATABASE english OWNER fleet TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en'");
    var _ = init(at("fleet:fleet", "english"));
    List<String> ids = List.of("Task|B", "Task|a", "Task|a-c", "Task|ab", "Task|é");
    try (JournalStore store = PostgresServer.open(at("fleet:fleet", "english"))) {
      for (String id : Stream.concat(ids.stream(), Stream.of("TaskX|a", "task|a")).toList()) {
        store.events().append(StoreContract.events(id, 1, 1, "first"), Openness.OPENED).join();
      }

      assertThat(store.reader().persistenceIds("Task|", "", 10)).isEqualTo(ids);
      assertThat(store.reader().openIds("Task|", "", 10)).isEqualTo(ids);
    }
  }

  @Test
  void claim_ofAFinishedJournal_neitherReopensNorTakesIt() {
    try (JournalSpace schema = PostgresServer.settings(server.newJournal()).space()) {
      schema.claim(new JournalSpace.Owner("a", false));
      schema.claim(new JournalSpace.Owner("a", true));

      assertThatThrownBy(() -> schema.claim(new JournalSpace.Owner("a", false)))
          .hasMessageContaining("fleet a");
      assertThatThrownBy(() -> schema.claim(new JournalSpace.Owner("b", true)))
          .hasMessageContaining("fleet a");
      assertThat(schema.inspect()).contains(new JournalSpace.Owner("a", true));
    }
  }

  @Test
  void password_isChangedByItsUser(@TempDir Path folder) {
    server.admin("CREATE ROLE \"o'neil x\" LOGIN PASSWORD 'old'");
    PostgresServer.settings(at("o'neil%20x:old", "fleet")).write(folder.resolve("connection"));
    JournalLogin login = new PostgresLogin(folder.resolve("connection"));

    login.requireChangeable();
    login.change("n'ew ü");

    assertThat(login.accepts("old")).isFalse();
    assertThat(login.accepts("n'ew ü")).isTrue();
  }

  @Test
  void tls_verifiesTheAuthorityAndTheName() throws Exception {
    try (PostgresServer secure =
        new PostgresServer("ssl = on\nssl_cert_file = '../own.crt'\nssl_key_file = '../own.key'")) {
      for (String name : List.of("own", "other")) {
        String make =
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout $0.key -out $0.crt";
        assertThat(
                new ProcessBuilder("sh", "-c", make, secure.folder().resolve(name).toString())
                    .start()
                    .waitFor())
            .isZero();
      }
      String address = secure.start().newAddress().replace("127.0.0.1", "localhost");
      String own = "&sslrootcert=" + secure.folder().resolve("own.crt");
      Path saved = secure.folder().resolve("saved.crt");
      Files.writeString(
          saved,
          "\uFEFF" + Files.readString(secure.folder().resolve("own.crt")).replace("\n", "\r\n"));

      assertThat(init(address + "&sslmode=verify-full&channel_binding=require" + own))
          .contains("is initialized");
      assertThat(init(address + "&sslmode=verify-full&sslrootcert=" + saved)).contains("already");
      assertThat(init(address + "&sslmode=require")).contains("already");
      for (String wrong :
          List.of(
              address + "&sslmode=verify-full",
              address + "&sslrootcert=system",
              address + "&sslmode=require" + own.replace("own.crt", "other.crt"),
              address.replace("localhost", "127.0.0.1") + "&sslmode=verify-full" + own)) {
        assertThat(refusal(wrong))
            .as(wrong)
            .contains("sslrootcert")
            .doesNotContain("does not answer", "PGPASSWORD");
      }
    }
  }
}
