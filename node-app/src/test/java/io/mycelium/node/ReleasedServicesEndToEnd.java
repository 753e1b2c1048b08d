package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's first-party components read the data that those of a release have stored. */
final class ReleasedServicesEndToEnd {
  private final Path temp;
  private final Program fleet;

  ReleasedServicesEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  static List<Path> earlier() throws IOException {
    return Samples.earlier().stream().filter(Samples.afterTheFirst()::contains).toList();
  }

  @Tag("slow")
  @Test
  void services_ofTheLastRelease_answerAsBefore() throws Exception {
    services_ofARelease_answerAsBefore(Samples.last());
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource("earlier")
  void services_ofARelease_answerAsBefore(Path release) throws Exception {
    start(release, "advanced-consensus", "storage-management");
    Files.copy(release.resolve("bft-certificate.json"), temp.resolve("bft-certificate.json"));
    awaitAnswer("raft.status", "\"quorum\":true");
    awaitAnswer("bft.status", "\"answering\":1");

    Samples.assertAnswers(release.resolve("services-answers.txt"), new Surface(temp), "");
    assertAuthoritySigns(release.resolve("workload.pem"));
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource(Samples.AFTER_THE_FIRST)
  void volume_ofARelease_hasItsBytesAndThoseOfItsSnapshot(Path release) throws Exception {
    start(release, "storage-management");
    fleet.done("wait", "resident", "storage", "--for", "state=running");

    assertVolume("data", "read -P 7 0 1M", "read -P 9 1M 1M");
    assertThat(fleet.done("volume", "verify", "data")).contains("matches its checksums");
    fleet.done("volume", "create", "restored", "--from-snapshot", "monday");
    assertVolume("restored", "read -P 7 0 2M");
  }

  /** Starts the sample, which lacks its bundles, and publishes today's. */
  private void start(Path release, String... components) throws IOException, InterruptedException {
    Samples.unzip(release.resolve("services.zip"), fleet.data());
    Files.writeString(
        fleet.data().resolve("mycelium.conf"),
        "mycelium.configuration.storage-management.socket-folder = \"%s\"%n".formatted(temp),
        StandardOpenOption.APPEND);
    fleet.done("up", "--detach");
    // Under the sample's policy, nothing else loads without this one.
    install("security-services");
    for (String component : components) {
      install(component);
    }
  }

  private void install(String component) throws IOException, InterruptedException {
    fleet.done("release", "install-bundled", component, "--home", Program.HOME.toString());
  }

  private void awaitAnswer(String operation, String part) {
    Samples.eventually(
        () -> assertThat(fleet.done("run", "advanced-consensus", operation)).contains(part));
  }

  /**
   * The authority's key is stored encrypted under a secret, so its signature also proves the value
   * of that secret. Unlike a new certificate, a revocation list needs no authority that is valid.
   */
  private void assertAuthoritySigns(Path chain)
      throws GeneralSecurityException, IOException, InterruptedException {
    CertificateFactory x509 = CertificateFactory.getInstance("X.509");
    Certificate intermediate;
    try (InputStream in = Files.newInputStream(chain)) {
      intermediate = List.copyOf(x509.generateCertificates(in)).getLast();
    }
    byte[] pem = fleet.done("certificate", "crl").getBytes(UTF_8);
    ((X509CRL) x509.generateCRL(new ByteArrayInputStream(pem))).verify(intermediate.getPublicKey());
  }

  /** {@code qemu-io} fails if a byte differs from the pattern. */
  private void assertVolume(String volume, String... reads)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("qemu-io", "-f", "raw"));
    for (String read : reads) {
      command.addAll(List.of("-c", read));
    }
    var address = new Surface(temp).command("volume address %s --on node-1".formatted(volume));
    command.add(address.getFirst().at("/facts/uri").asText());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
