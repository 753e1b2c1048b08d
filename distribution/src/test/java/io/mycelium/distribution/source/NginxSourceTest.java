package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.Fetched;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.download.TransferException;
import io.mycelium.distribution.software.Nginx;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.software.TestCertificate;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bundles on a real web server. */
@Tag("servers")
class NginxSourceTest {
  @TempDir Path folder;
  private Path files;
  private Path work;
  private SignedSample sample;

  @BeforeEach
  void publish() throws Exception {
    files = Files.createDirectory(folder.resolve("files"));
    work = Files.createDirectory(folder.resolve("work"));
    sample = SignedSample.in(files);
  }

  private DownloadReport download(Source source) {
    return Fetched.from(source, sample, folder.resolve("cache"));
  }

  @Test
  void download_overHttpsWithAnAuthorityOfOnesOwn_isVerified() throws Exception {
    TestCertificate certificate = TestCertificate.in(work);
    String ssl =
        "ssl_certificate %s; ssl_certificate_key %s;"
            .formatted(certificate.certificateFile(), certificate.keyFile());
    try (Software.Server nginx = Nginx.over(files, work, "ssl", ssl)) {
      URI address = URI.create("https://127.0.0.1:%d/".formatted(nginx.port()));
      Source trusting =
          Sources.open(
              new SourceSettings(
                  address,
                  Optional.of(certificate.certificateFile()),
                  Optional.empty(),
                  Set.of(),
                  Optional.empty()));
      assertThat(download(trusting).transferredBytes())
          .isEqualTo(sample.manifest().manifest().contentBytes());

      try (SourceSession session =
          Sources.open(SourceSettings.of(address)).session(sample.layout())) {
        assertThatExceptionOfType(SourceException.class)
            .isThrownBy(session::available)
            .withMessageContainingAll("no answer from https://127.0.0.1", "PKIX");
      }
    }
  }

  @Test
  void download_withALogin_sendsItToThatHostAlone() throws Exception {
    Files.writeString(work.resolve("users"), "fleet:{PLAIN}secret\n");
    Path login = Files.writeString(work.resolve("login"), "fleet:secret\n");
    String guarded = "auth_basic fleet; auth_basic_user_file %s/users;".formatted(work);
    try (Software.Server nginx = Nginx.over(files, work, "", guarded)) {
      URI address = URI.create("http://127.0.0.1:%d/".formatted(nginx.port()));
      Source knowing =
          Sources.open(
              new SourceSettings(
                  address, Optional.empty(), Optional.of(login), Set.of(), Optional.empty()));
      assertThat(download(knowing).transferredBytes())
          .isEqualTo(sample.manifest().manifest().contentBytes());

      try (SourceSession session =
          Sources.open(SourceSettings.of(address)).session(sample.layout())) {
        assertThatExceptionOfType(SourceException.class)
            .isThrownBy(session::available)
            .withMessageContainingAll("wants a login", "'login' of the source");
      }
    }
  }

  @Test
  void download_thatGoesOnFromAMeteredServerWithoutRanges_countsWhatComesAgain() throws Exception {
    long content = sample.manifest().manifest().contentBytes();
    try (Software.Server nginx = Nginx.over(files, work, "", "max_ranges 0;")) {
      Source far =
          Sources.open(
              SourceSettings.of(URI.create("http://127.0.0.1:%d/".formatted(nginx.port()))));
      ByteBudget small = budget(far, content / 2 + (64 << 10));
      for (int i = 0; i < 2; i++) {
        assertThatExceptionOfType(TransferException.class)
            .isThrownBy(() -> download(new MeteredSource(far, small)))
            .withMessageContaining("is used up");
      }
      long came = small.usedBytes();
      assertThat(came).isPositive();

      ByteBudget large = budget(far, content);
      DownloadReport rest = download(new MeteredSource(far, large));
      assertThat(rest.resumedBytes()).isEqualTo(came);
      assertThat(large.usedBytes()).as("with what was skipped").isEqualTo(content);
    }
  }

  private ByteBudget budget(Source source, long maxBytes) {
    return new ByteBudget(
        source.id(),
        new ByteBudget.Limit(maxBytes, Duration.ofDays(1)),
        folder.resolve("budget-" + maxBytes),
        InstantSource.fixed(Instant.EPOCH));
  }
}
