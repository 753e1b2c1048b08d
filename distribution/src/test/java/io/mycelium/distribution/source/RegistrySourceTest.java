package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.api.json.Json;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.download.Fetched;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.download.TransferException;
import io.mycelium.distribution.software.Registry;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.software.TestCertificate;
import io.mycelium.distribution.software.TokenDesk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bundles in a real registry. */
@Tag("servers")
class RegistrySourceTest {
  @TempDir Path folder;
  private SignedSample sample;

  @BeforeEach
  void publish() throws IOException {
    sample = SignedSample.in(folder);
  }

  private Path work(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  private static URI repository(Software.Server registry) {
    return URI.create("oci+http://127.0.0.1:%d/fleet/bundles".formatted(registry.port()));
  }

  private boolean put(SourceSettings settings) {
    try (BundleTarget target = Sources.target(settings)) {
      return target.put(sample.layout(), sample.file());
    }
  }

  /** The list of the sample's pieces that a source has; nothing if it has none. */
  private byte[] pieces(SourceSettings settings) {
    try (SourceSession session = Sources.open(settings).session(sample.layout())) {
      session.available();
      ByteArrayOutputStream list = new ByteArrayOutputStream();
      assertThat(session.parts().orElseThrow().readPieces(list, () -> true)).isTrue();
      return list.toByteArray();
    }
  }

  private void assertFetchable(SourceSettings settings) {
    Path cache = folder.resolve("cache-" + settings.address().getPort());
    DownloadReport report = Fetched.from(Sources.open(settings), sample, cache);
    assertThat(report.transferredBytes()).isEqualTo(sample.manifest().manifest().contentBytes());
    assertThat(report.blamed()).isEmpty();
  }

  private void assertRefused(SourceSettings settings, SignedSample wanted, String... parts) {
    try (SourceSession session = Sources.open(settings).session(wanted.layout())) {
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(session::available)
          .withMessageContainingAll(parts);
    }
  }

  @Test
  void bundle_copiedByAnotherToolToAnotherRegistry_isFetchedAndVerified() throws IOException {
    String skopeo = Software.program("skopeo", "skopeo");
    sample = SignedSample.in(work("larger"), 1_500_000);
    PieceFile.write(sample.file());
    try (Software.Server first = Registry.in(work("first"), "");
        Software.Server second = Registry.in(work("second"), "")) {
      SourceSettings original = SourceSettings.of(repository(first));
      assertThat(put(original)).isTrue();
      assertFetchable(original);

      String layout = "oci:%s:1.2.3".formatted(folder.resolve("layout"));
      String copy = "docker://127.0.0.1:%d/%s:acme.hello-1.2.3";
      Software.run(
          folder,
          List.of(
              skopeo,
              "--insecure-policy",
              "copy",
              "--preserve-digests",
              "--src-tls-verify=false",
              copy.formatted(first.port(), "fleet/bundles"),
              layout));
      Software.run(
          folder,
          List.of(
              skopeo,
              "--insecure-policy",
              "copy",
              "--preserve-digests",
              "--dest-tls-verify=false",
              layout,
              copy.formatted(second.port(), "fleet/bundles")));
      SourceSettings copied = SourceSettings.of(repository(second));
      assertFetchable(copied);
      assertThat(pieces(copied)).isEqualTo(Files.readAllBytes(PieceFile.of(sample.file())));
    }
  }

  @Test
  void put_ofWhatIsThere_writesNothing() throws IOException {
    Path work = work("immutable");
    try (Software.Server registry = Registry.in(work, "")) {
      assertThat(put(SourceSettings.of(repository(registry)))).isTrue();
    }
    // A registry that is read only refuses each write, as others refuse a tag that they have.
    try (Software.Server registry = Registry.readOnlyIn(work)) {
      assertThat(put(SourceSettings.of(repository(registry)))).isFalse();
    }
  }

  @Test
  void put_intoARegistryThatKeepsBlobsElsewhere_doesNotGoThere() throws IOException {
    String elsewhere =
        "middleware: {storage: [{name: redirect, options: {baseurl: 'http://storage.example/'}}]}";
    Path work = work("redirecting");
    try (Software.Server registry = Registry.in(work, elsewhere)) {
      SourceSettings settings = SourceSettings.of(repository(registry));
      assertThat(put(settings)).isTrue();
      TestContent second = TestContent.of("acme.other-1.0.0", 1 << 16, new byte[10]);
      try (BundleTarget target = Sources.target(settings)) {
        assertThat(target.put(second.layout(), second.writeBundle(work, 77))).isTrue();
      }
      assertRefused(settings, sample, "redirects to another host, http://storage.example/");
    }
  }

  @Test
  void registry_withPasswords_takesTheLoginOfTheSource() throws IOException {
    Path work = work("guarded");
    String hash = OpenBSDBCrypt.generate("2y", "secret".toCharArray(), new byte[16], 4);
    Path users = Files.writeString(work.resolve("users"), "fleet:" + hash + "\n");
    String auth = "auth: {htpasswd: {realm: fleet, path: %s}}".formatted(users);
    Path login = Files.writeString(folder.resolve("login"), "fleet:secret");
    try (Software.Server registry = Registry.in(work, auth)) {
      SourceSettings knowing =
          new SourceSettings(
              repository(registry),
              Optional.empty(),
              Optional.of(login),
              Set.of(),
              Optional.empty());
      put(knowing);
      assertFetchable(knowing);
      assertRefused(
          SourceSettings.of(repository(registry)),
          sample,
          "wants a login",
          "'login' of the source");
    }
  }

  @Test
  void registry_thatSendsForATokenElsewhere_isFollowedWhereThatIsAllowed() throws Exception {
    Path login = Files.writeString(folder.resolve("login"), "fleet:secret");
    Path work = work("tokens");
    try (TokenDesk desk = new TokenDesk(TestCertificate.in(folder));
        Software.Server registry = Registry.in(work, desk.section())) {
      SourceSettings knowing =
          new SourceSettings(
              repository(registry),
              Optional.empty(),
              Optional.of(login),
              Set.of("127.0.0.1"),
              Optional.empty());
      put(knowing);
      assertFetchable(knowing);
      String basic =
          Base64.getEncoder().encodeToString("fleet:secret".getBytes(StandardCharsets.UTF_8));
      assertThat(desk.logins()).isNotEmpty().containsOnly("Basic " + basic);

      assertRefused(
          SourceSettings.of(repository(registry)), sample, "directs token requests", "'hosts'");
    }
  }

  @Test
  void manifest_thatIsNotOfTheBundleOrChanged_isRefusedByName() throws IOException {
    Path work = work("lying");
    try (Software.Server registry = Registry.in(work, "")) {
      SourceSettings settings = SourceSettings.of(repository(registry));
      TestContent other = TestContent.of("acme.hello-1.2.3", 1 << 16, new byte[10]);
      try (BundleTarget target = Sources.target(settings)) {
        target.put(other.layout(), other.writeBundle(work, 77));
      }
      assertRefused(
          settings,
          sample,
          "has content with the root " + other.layout().root(),
          "wanted is " + sample.layout().root());
    }
    assertThatExceptionOfType(IllegalArgumentException.class)
        .isThrownBy(() -> OciManifest.decoded("{\"layers\": []}".getBytes(StandardCharsets.UTF_8)))
        .withMessageContaining("not the manifest of a bundle");
  }

  @Test
  void manifest_withAListOfPieces_hasOneLayerForReadersThatKnowNone() {
    OciManifest.Blob bundle = OciManifest.Blob.of(new byte[1]);
    OciManifest.Blob pieces = OciManifest.Blob.of(new byte[2]);
    Digest root = Digest.of(new byte[3]);
    for (OciManifest manifest :
        List.of(new OciManifest(bundle, root, pieces), new OciManifest(bundle, root, null))) {
      byte[] json = manifest.encoded("x");
      assertThat(OciManifest.decoded(json)).isEqualTo(manifest);
      assertThat(Json.object(json).get("layers"))
          .asInstanceOf(InstanceOfAssertFactories.LIST)
          .hasSize(1);
    }
  }

  @Test
  void manifest_withAMalformedDigestOfTheList_hasNoList() {
    OciManifest.Blob bundle = OciManifest.Blob.of(new byte[1]);
    OciManifest.Blob pieces = OciManifest.Blob.of(new byte[2]);
    Digest root = Digest.of(new byte[3]);
    String json =
        new String(new OciManifest(bundle, root, pieces).encoded("x"), StandardCharsets.UTF_8);

    byte[] malformed = json.replace(pieces.digest().hex(), "x").getBytes(StandardCharsets.UTF_8);

    assertThat(OciManifest.decoded(malformed)).isEqualTo(new OciManifest(bundle, root, null));
  }

  @Test
  void registry_whoseDiskHasChanged_isRefusedByDigest() throws IOException {
    Path work = work("rotten");
    try (Software.Server registry = Registry.in(work, "")) {
      SourceSettings settings = SourceSettings.of(repository(registry));
      put(settings);
      Path bundle = stored(work, Digest.of(Files.readAllBytes(sample.file())));
      byte[] rotten = Files.readAllBytes(bundle);
      rotten[rotten.length - 1] ^= 1;
      Files.write(bundle, rotten);
      assertThatExceptionOfType(TransferException.class)
          .isThrownBy(() -> Fetched.from(Sources.open(settings), sample, folder.resolve("none")))
          .satisfies(
              failure ->
                  assertThat(Objects.requireNonNull(failure.report()).blamed())
                      .singleElement()
                      .satisfies(
                          blame -> assertThat(blame.source().value()).startsWith("oci+http:")));

      OciManifest manifest =
          new OciManifest(
              OciManifest.Blob.of(Files.readAllBytes(sample.file())), sample.layout().root(), null);
      byte[] json = manifest.encoded(sample.layout().name());
      Path file = stored(work, Digest.of(json));
      Files.writeString(file, Files.readString(file).replace("hello-1.2.3", "other-1.2.3"));
      assertRefused(settings, sample, "the registry says its manifest has the digest", "it has");
    }
  }

  private static Path stored(Path work, Digest digest) {
    String hex = digest.hex();
    return work.resolve("registry/docker/registry/v2/blobs/sha256")
        .resolve(hex.substring(0, 2))
        .resolve(hex)
        .resolve("data");
  }
}
