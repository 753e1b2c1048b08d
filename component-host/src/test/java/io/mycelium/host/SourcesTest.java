package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.source.HttpSettings;
import io.mycelium.distribution.source.LogSource;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.host.HostException.Reason;
import io.mycelium.host.WebFolder.Conduct;
import io.mycelium.host.sample.Greeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SourcesTest extends HostFixture {
  @BeforeEach
  void publishFirst() throws IOException {
    publisher.publish("greeter", "1.0.0", "large");
  }

  /** Changes a byte near the end of a file, and returns the former content. */
  private static byte[] damage(Path file) throws IOException {
    byte[] good = Files.readAllBytes(file);
    byte[] bad = good.clone();
    bad[bad.length - 200] ^= 1;
    Files.write(file, bad);
    return good;
  }

  @Test
  void bundle_withAChangedByte_isRefused_untilItIsRestored() throws IOException {
    byte[] good = damage(publisher.bundle("greeter", "1.0.0"));
    ComponentHost host = start(builder());

    assertFails(Reason.UNTRUSTED, () -> greeter(host))
        .contains("greeter 1.0.0", "expected=", "publisher's bundle");

    Files.write(publisher.bundle("greeter", "1.0.0"), good);
    assertThat(served(host)).isEqualTo("1.0.0");
  }

  @Test
  void log_withAChangedByte_isRefused_untilItIsRestored() throws IOException {
    ComponentHost host = start(builder());
    publisher.publish("greeter", "1.1.0");
    byte[] good = damage(publisher.log());

    assertFails(Reason.UNTRUSTED, host::refresh).contains("releases.log", "statement 3");

    assertThat(served(host)).isEqualTo("1.0.0");
    Files.write(publisher.log(), good);
    host.update("greeter");
    assertThat(served(host)).isEqualTo("1.1.0");
  }

  @Test
  void revocation_beforeABadStatement_takesEffect_andIsRemembered() throws IOException {
    byte[] older = Files.readAllBytes(publisher.log());
    try (ComponentHost host = builder().start()) {
      publisher.revoke("greeter", "1.0.0");
      publisher.publish("greeter", "1.1.0");
      var _ = damage(publisher.log());

      assertFails(Reason.UNTRUSTED, host::refresh).contains("statement 4");
      assertFails(Reason.WITHDRAWN, () -> greeter(host));
    }

    Files.write(publisher.log(), older);
    ComponentHost host = start(builder());
    assertFails(Reason.WITHDRAWN, () -> greeter(host));
  }

  @Test
  void log_ofAnUnknownSigner_isRefused() throws IOException {
    SigningKey key = SigningKey.generate(new SecureRandom());
    Publisher stranger = new Publisher(home.resolve("stranger"), key);
    stranger.publish("greeter", "1.0.0");

    // The start refuses it, unless the machine is so busy that the start stops waiting.
    assertFails(
            Reason.UNTRUSTED,
            () -> {
              try (ComponentHost host = bare().source(stranger.folder).start()) {
                var _ = greeter(host);
              }
            })
        .contains(key.id().hex(), Publisher.KEY.id().hex());

    assertThat(served(start(builder()))).isEqualTo("1.0.0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void log_fromBeforeARevocation_isRefused_alsoAfterARestart(boolean losesStatements)
      throws IOException {
    byte[] older = Files.readAllBytes(publisher.log());
    publisher.revoke("greeter", "1.0.0");
    builder().start().close();
    Files.write(publisher.log(), older);
    if (losesStatements) {
      FileTree.delete(directory.resolve("log"));
    }
    ComponentHost host = start(builder());

    assertFails(Reason.LOG_CONFLICT, host::refresh)
        .contains("older", "2 statements instead of 3", "head.json");
    assertFails(losesStatements ? Reason.LOG_CONFLICT : Reason.WITHDRAWN, () -> greeter(host));
    assertThat(host.describe().log().problems()).singleElement().asString().contains("older");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void log_thatHasForked_isRefused_untilTheHeadIsDeleted(boolean losesStatements)
      throws IOException {
    byte[] common = Files.readAllBytes(publisher.log());
    publisher.revoke("greeter", "1.0.0");
    builder().start().close();
    Files.write(publisher.log(), common);
    publisher.publish("greeter", "1.1.0");
    publisher.publish("greeter", "1.2.0");
    if (losesStatements) {
      FileTree.delete(directory.resolve("log"));
    }

    try (ComponentHost host = builder().start()) {
      assertFails(Reason.LOG_CONFLICT, host::refresh).contains("forked", "statement 3");
      assertThat(catchThrowableOfType(HostException.class, () -> greeter(host))).isNotNull();
    }

    Files.delete(directory.resolve("head.json"));
    assertThat(served(start(builder()))).isEqualTo("1.2.0");
  }

  @Test
  void host_whoseSourceIsGone_startsFromItsDirectory_andSaysHowOldThatIs() throws IOException {
    WebFolder web = serve();
    Optional<Instant> refreshed;
    try (ComponentHost host = bare().source(web.address()).start()) {
      var _ = served(host);
      refreshed = host.describe().log().refreshedAt();
    }
    web.close();

    ComponentHost host = start(bare().source(web.address()));

    assertThat(served(host)).isEqualTo("1.0.0");
    assertThat(host.describe().log().refreshedAt()).isPresent().isEqualTo(refreshed);
    assertFails(Reason.SOURCE, host::refresh).contains(web.address().toString());
  }

  @ParameterizedTest
  @CsvSource({"DOWN, true", "DOWN, false", "CUTS, true", "CUTS, false"})
  void source_thatFails_givesAnException_andTheNextAcquireWorks(
      Conduct conduct, boolean fromTheStart) throws IOException {
    WebFolder web = serve();
    web.behave(fromTheStart ? conduct : Conduct.WORKS);
    ComponentHost host = start(bare().source(web.address()));
    web.behave(conduct);

    assertFails(Reason.SOURCE, () -> greeter(host)).contains(web.address().toString(), "is up");

    web.behave(Conduct.WORKS);
    assertThat(served(host)).isEqualTo("1.0.0");
  }

  @ParameterizedTest
  @CsvSource({"DOWN", "CUTS"})
  void providers_beforeAnyLogWasRead_fails_andTheNextCallWorks(Conduct conduct) throws IOException {
    WebFolder web = serve();
    web.behave(conduct);
    ComponentHost host = start(bare().source(web.address()));

    assertFails(Reason.SOURCE, () -> host.providers(Greeter.class))
        .contains(web.address().toString());
    assertFails(Reason.SOURCE, () -> host.update("greeter"));
    assertThat(host.describe().log().refreshedAt()).isEmpty();

    web.behave(Conduct.WORKS);
    assertThat(host.providers(Greeter.class)).containsExactly("greeter");
  }

  @Test
  void firstLog_thatEndsEarly_isNotTakenForTheWholeLog_alsoAfterARestart() throws IOException {
    publisher.publish("other", "1.0.0");
    byte[] whole = Files.readAllBytes(publisher.log());
    Files.write(publisher.log(), Arrays.copyOf(whole, whole.length - 100));
    var _ =
        catchThrowableOfType(
            HostException.class,
            () -> {
              try (ComponentHost first = builder().start()) {
                first.refresh();
              }
            });
    Files.delete(publisher.log());
    ComponentHost host = start(builder());

    assertFails(Reason.SOURCE, () -> host.providers(Greeter.class));
    assertFails(Reason.SOURCE, () -> host.acquire("greeter", "^1", Greeter.class));

    Files.write(publisher.log(), whole);
    assertThat(host.providers(Greeter.class)).containsExactly("greeter", "other");
  }

  @Test
  void source_thatStalls_timesTheCallerOut_whileTheDownloadGoesOn() throws IOException {
    WebFolder web = serve();
    ComponentHost host = start(bare().source(web.address()).acquireTimeout(Duration.ofSeconds(3)));
    web.behave(Conduct.STALLS);

    assertFails(Reason.TIMEOUT, () -> greeter(host)).contains("greeter", "acquireTimeout");

    web.behave(Conduct.WORKS);
    awaitEvent("lease-granted", "greeter 1.0.0");
    assertThat(served(host)).isEqualTo("1.0.0");
  }

  @Test
  void log_thatStalls_isGivenUp() throws IOException {
    WebFolder web = serve();
    web.behave(Conduct.STALLS);
    HttpSettings usual = HttpSettings.defaults();
    HttpSettings hasty =
        new HttpSettings(
                usual.connectTimeout(),
                Duration.ofSeconds(3),
                0,
                0,
                usual.retries(),
                usual.environment())
            .asGuest();

    try (LogSource source = LogSource.of(SourceSettings.of(web.address()), hasty).orElseThrow()) {
      assertThatThrownBy(
              () ->
                  source.read(
                      file -> {
                        while (file.hasNext()) {
                          var _ = file.next();
                        }
                      }))
          .isInstanceOf(SourceException.class)
          .hasMessageContaining("within PT3S");
    }
  }

  @Test
  void revocation_thatCantBeStored_holds_alsoAfterARestartWithoutTheSource() throws IOException {
    try (ComponentHost host = builder().start()) {
      var _ = served(host);
      Files.createDirectories(directory.resolve("head.json.new/in-the-way"));
      publisher.revoke("greeter", "1.0.0");

      assertFails(Reason.DISK, host::refresh).contains("can't be written");
      assertFails(Reason.WITHDRAWN, () -> greeter(host));
    }

    Files.delete(publisher.log());
    ComponentHost host = start(builder());
    assertFails(Reason.SOURCE, () -> greeter(host));
  }

  @Test
  void statement_thatTheDiskHasLost_comesFromTheSourceThatHasItIntact() throws IOException {
    try (ComponentHost host = builder().start()) {
      host.refresh();
    }
    Path mirror = Files.createDirectories(home.resolve("mirror"));
    var _ = damage(Files.copy(publisher.log(), mirror.resolve(StatementFile.NAME)));
    var _ = damage(directory.resolve("log/statements"));

    assertThat(served(start(bare().source(mirror).source(publisher.folder)))).isEqualTo("1.0.0");
  }

  @Test
  void refresh_ofAnUnchangedLog_doesNotDownloadIt() throws IOException {
    WebFolder web = serve();

    start(bare().source(web.address())).refresh();

    assertThat(web.answers).containsExactly("releases.log 200", "releases.log 304");
  }

  @Test
  void mirror_thatIsBehind_isAProblem_andNoFailure() throws IOException {
    Path mirror = Files.createDirectories(home.resolve("mirror"));
    Files.copy(publisher.log(), mirror.resolve(StatementFile.NAME));
    publisher.publish("greeter", "1.1.0");
    ComponentHost host = start(bare().source(mirror).source(publisher.folder));

    host.refresh();

    assertThat(served(host)).isEqualTo("1.1.0");
    assertThat(host.describe().log().problems())
        .singleElement()
        .asString()
        .contains("mirror", "older");
  }

  @Test
  void files_thatRotOnTheDisk_areFetchedAgain() throws IOException {
    try (ComponentHost host = builder().start()) {
      var _ = served(host);
    }
    try (Stream<Path> files = Files.walk(directory.resolve("cache"))) {
      Path largest =
          files.max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
      assertThat(largest.toFile().setWritable(true)).isTrue();
      var _ = damage(largest);
    }
    var _ = damage(directory.resolve("log/statements"));
    events.clear();

    assertThat(served(start(builder()))).isEqualTo("1.0.0");
    awaitEvent("bundle-cached", "greeter 1.0.0");
  }
}
