package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.airlift.compress.v3.zstd.ZstdOutputStream;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.ManifestCodec;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.fleet.api.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ImageSourcesTest {
  private static final String ARM = "linux-aarch64";
  private final Path temp;

  ImageSourcesTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @Test
  void index_givesTheAskedPlatform_withItsDefaults_inAManifestThatIsReadBack() throws IOException {
    Digest index = layout(tar("a", "1"));
    Files.writeString(
        temp.resolve("component.yaml"),
        "\ufeffcomponent: a\r\nimage: oci:image\r\nenv: {B: own}\r\nfolders: [data]\r\noperations: {main: {}}\r\n");
    try (ProgramFolder read =
        ProgramFolder.read(
            temp, ARM, new ProgramFolder.ImageAccess(new RegistryOptions(), _ -> {}))) {
      Declaration declared = read.bundle().declaration();
      Program program = Objects.requireNonNull(declared.extras().program());
      assertThat(read.bundle().files()).containsOnlyKeys("component.yaml");
      assertThat(program.operations())
          .containsEntry("main", new Program.Operation(List.of("run", "arm64")));
      assertThat(program.env()).containsOnlyKeys("B", "PATH").containsEntry("B", "own");
      assertThat(program.sandbox())
          .isEqualTo(
              new SandboxSpec("app", Map.of("main", "/srv"), List.of("data"), List.of(), null));
      ImageSource image = read.images().getFirst();
      assertThat(image.image().digest()).isEqualTo(index);
      ImageContent content = content(image);
      PreparedBundle layers =
          new PreparedBundle(
              declared.ofImage(
                  image.image(),
                  declared.version(),
                  content.size(),
                  new Dependency(new ComponentId("tools"), VersionRange.ANY)),
              content.files());
      for (PreparedBundle bundle : List.of(read.bundle(), layers)) {
        Manifest manifest = new Manifest(bundle.declaration(), KeyId.of(index), bundle.layout());
        assertThat(ManifestCodec.decode(ManifestCodec.encode(manifest)))
            .isEqualTo(manifest)
            .matches(Manifest::needsSandbox);
      }
    }
    assertThatThrownBy(() -> ProgramFolder.read(temp, ARM))
        .hasMessageContaining("use 'mycelium publish'");
    assertThatThrownBy(() -> open("oci:image", "linux-s390x"))
        .hasMessageContaining("linux-x86_64 and linux-aarch64");
  }

  @Test
  void packages_areThoseThatRemainAfterAllLayers() throws IOException {
    var _ =
        layout(
            tar(
                "etc/os-release",
                "ID=\"ubuntu\"\n",
                "var/lib/dpkg/status",
                "Package: old\nVersion: 1\n",
                "p/gone-1.dist-info/METADATA",
                "Name: gone\nVersion: 1\n"),
            tar(
                "p/b-2.dist-info/METADATA",
                "Name: b\r\nVersion: 2\r\n\r\nName: text",
                "p/.wh..wh..opq",
                "",
                "lib/apk/db/installed",
                "P:musl\nV:1.2-r0\n",
                "o/conda-meta/lib-z-1.3-h_0.json",
                "{}",
                "./var/lib/dpkg/status",
                "Package: libssl3\nSource: openssl (3.0)\nVersion: 3.0+b1\n\nPackage: x\nStatus: deinstall ok config-files\n"));
    Path sbom =
        Objects.requireNonNull(content(open("oci:image", ARM)).files().get("sbom.cdx.json"));
    assertThat(Json.MAPPER.readTree(sbom.toFile()).findValuesAsText("purl"))
        .containsExactlyInAnyOrder(
            "pkg:pypi/b@2",
            "pkg:apk/ubuntu/musl@1.2-r0",
            "pkg:conda/lib-z@1.3",
            "pkg:deb/ubuntu/libssl3@3.0%2Bb1?upstream=openssl%403.0");
  }

  @Test
  void badLayers_areRefused() {
    Map.of(
            "'..'",
            tar("a/../../x", ""),
            "cut off",
            Arrays.copyOf(tar("a", "12345"), 514),
            "32 GiB",
            header("huge", 33L << 30),
            "no tar archive",
            "text".repeat(200).getBytes(UTF_8))
        .forEach(
            (reason, layer) ->
                assertThatThrownBy(
                        () -> {
                          var _ = layout(layer);
                          var _ = content(open("oci:image", ARM));
                        })
                    .hasMessageContainingAll("layer 1 of 1", reason));
  }

  @Test
  @Tag("images")
  void layer_ofAMillionEntries_isRefused() throws IOException {
    Path file = temp.resolve("many");
    byte[] entry = header("a", 0);
    try (OutputStream out = new ZstdOutputStream(Files.newOutputStream(file))) {
      for (int i = 0; i < 1_000_000; i++) {
        out.write(entry);
      }
    }
    assertThatThrownBy(
            () -> new ImageContent(List.of(new ImageSource.Layer(file, null)), temp, _ -> {}))
        .hasMessageContaining("500000 entries");
  }

  @Test
  void download_withATokenAndARedirect_isResumedIfCut_andOtherContentIsRefused()
      throws IOException {
    Digest index = layout(tar("a", "1"));
    Path blobs = temp.resolve("image/blobs/sha256");
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        call -> {
          if (asksForTokenOrRedirects(call)) {
            call.close();
            return;
          }
          byte[] blob =
              Files.readAllBytes(
                  blobs.resolve(call.getRequestURI().getPath().replaceFirst(".*:", "")));
          String range = call.getRequestHeaders().getFirst("Range");
          int from = range == null ? 0 : Integer.parseInt(range.split("[=-]", -1)[1]);
          call.getResponseHeaders()
              .set("Content-Range", "bytes %d-%d/%d".formatted(from, blob.length - 1, blob.length));
          call.sendResponseHeaders(range == null ? 200 : 206, 0);
          call.getResponseBody()
              .write(blob, from, range == null ? blob.length : Math.min(40, blob.length - from));
          call.close();
        });
    server.start();
    try {
      ContainerImage image =
          open("localhost:%d/a@sha256:%s".formatted(server.getAddress().getPort(), index), ARM);
      assertThat(content(image).size()).isEqualTo(new Unpacked(1, 1));
      Path layer = blobs.resolve(Digest.of(zstd(tar("a", "1"))).hex());
      Files.write(layer, zstd(tar("a", "2")));
      assertThatThrownBy(() -> content(open("oci:image", ARM)))
          .hasMessageContaining("digest mismatch");
      Files.write(layer, new byte[10]);
      assertThatThrownBy(() -> content(image)).hasMessageContaining("broke off after 10");
    } finally {
      server.stop(0);
    }
  }

  /** Answers as a public registry does, unless the request is for a document or a stored blob. */
  private static boolean asksForTokenOrRedirects(HttpExchange call) throws IOException {
    String path = call.getRequestURI().getPath();
    if (path.equals("/token")) {
      call.sendResponseHeaders(200, 0);
      call.getResponseBody().write(json(Map.of("token", "t")));
    } else if (path.startsWith("/v2/")
        && !"Bearer t".equals(call.getRequestHeaders().getFirst("Authorization"))) {
      call.getResponseHeaders().set("WWW-Authenticate", "Bearer realm=\"/token\",scope=\"pull\"");
      call.sendResponseHeaders(401, -1);
    } else if (path.startsWith("/v2/a/blobs/")) {
      call.getResponseHeaders().set("Location", "/store" + path + "?signature=1");
      call.sendResponseHeaders(307, -1);
    } else {
      return false;
    }
    return true;
  }

  @Test
  void lock_isItsPackages_whateverItsCommentsLineEndsAndLogins() throws IOException {
    String plain = "@EXPLICIT\nhttps://conda.example/c/noarch/a-1-0.conda#00\n";
    assertThat(
            lock("\ufeff# note\r\n"
                    + plain
                        .replace("\n", "\r\n")
                        .replace("conda.example", "me:secret@conda.example/t/token"))
                .image())
        .isEqualTo(lock(plain).image());
    assertThatThrownBy(
            () -> lock(plain.replace("noarch", "osx-arm64").replace("//", "//me:secret@")))
        .hasMessageContaining("for linux-aarch64")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> lock("numpy==2\n")).hasMessageContaining("@EXPLICIT");
    assertThatThrownBy(() -> lock("dependencies:\n- pip:\n  - a\n"))
        .hasMessageContaining("pip install --target");
  }

  @Test
  void condaFiles_ofAnyPlatform_stayOutOfTheBundle_andOtherLoginsAreRefused() throws IOException {
    String url = "https://me:secret@conda.example/c";
    for (String name : List.of("a.lock", "a.linux-64.lock", "spec-file.txt")) {
      Files.writeString(
          temp.resolve(name), "# note\r\n@EXPLICIT\r\n" + url + "/noarch/a-1-0.conda");
    }
    Files.writeString(temp.resolve("environment.yml"), "channels: [%s]".formatted(url));
    Files.writeString(
        temp.resolve(".condarc"), "channels: [https://conda.example/t/made-up-0123456789abcdef/c]");
    Files.writeString(temp.resolve("requirements.txt"), "--index-url " + url);
    Files.writeString(temp.resolve("yarn.lock"), "resolved https://npm.example/@a/b");
    Files.writeString(
        temp.resolve("component.yaml"),
        "component: a\nconda: a.lock\noperations: {main: {command: [a]}}");
    ProgramFolder.ImageAccess access =
        new ProgramFolder.ImageAccess(new RegistryOptions(), _ -> {});
    assertThatThrownBy(() -> ProgramFolder.read(temp, ARM, access))
        .hasMessageContaining(": .condarc, requirements.txt.");

    Files.writeString(temp.resolve(".myceliumignore"), "!.condarc\n!requirements.txt");
    try (ProgramFolder read = ProgramFolder.read(temp, ARM, access)) {
      assertThat(read.bundle().files())
          .containsOnlyKeys("component.yaml", ".condarc", "requirements.txt", "yarn.lock");
    }
  }

  @Test
  void withoutLogins_dropsATokenAtAnyDepth() {
    assertThat(
            CondaEnvironment.withoutLogins("\"https://me:p@ss@h/api/conda/t/secret/c\",\"a/t/b\""))
        .isEqualTo("\"https://h/api/conda/c\",\"a/t/b\"");
  }

  @Test
  void layer_inFramesWithSkippableOnes_isRead() throws IOException {
    byte[] tar = tar("a", "1".repeat(300_000), "b", "2");
    byte[] skippable = HexFormat.of().parseHex("5a2a4d1803000000010203");
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    frames.write(skippable);
    frames.write(zstd(Arrays.copyOf(tar, 512)));
    frames.write(zstd(Arrays.copyOfRange(tar, 512, 290_000)));
    frames.write(skippable);
    frames.write(zstd(Arrays.copyOfRange(tar, 290_000, tar.length)));
    frames.write(skippable);
    Path file = Files.write(temp.resolve("frames"), frames.toByteArray());
    List<ImageSource.Layer> layers = List.of(new ImageSource.Layer(file, Digest.of(tar)));
    assertThat(new ImageContent(layers, temp, _ -> {}).size()).isEqualTo(new Unpacked(300_001, 2));
    Files.write(file, HexFormat.of().parseHex("28b52ffd0080"));
    assertThatThrownBy(() -> new ImageContent(layers, temp, _ -> {}))
        .hasMessageContainingAll("67108864 bytes", "--dest-compress-format gzip");
    Files.write(file, Arrays.copyOf(frames.toByteArray(), frames.size() - 15));
    assertThatThrownBy(() -> new ImageContent(layers, temp, _ -> {}))
        .hasMessageContaining("cut off");
  }

  @Test
  void layout_whoseOwnIndexListsPlatforms_givesThePlainOne_amongAttestations() throws IOException {
    JsonNode index =
        Json.MAPPER.readTree(
            temp.resolve("image/blobs/sha256", layout(tar("a", "1")).hex()).toFile());
    ArrayNode all = index.withArrayProperty("manifests");
    all.insert(
        0,
        blob(json(Map.of()))
            .putPOJO("platform", Map.of("os", "linux", "architecture", "amd64", "variant", "v3")));
    all.insert(
        0,
        blob(json(Map.of()))
            .putPOJO("platform", Map.of("os", "unknown", "architecture", "unknown")));
    Files.write(temp.resolve("image/index.json"), json(index));
    assertThat(open("oci:image", "linux-x86_64").command()).containsExactly("run", "amd64");
    all.insert(0, blob(json(Map.of())));
    Files.write(
        temp.resolve("image/index.json"), json(Map.of("manifests", List.of(blob(json(index))))));
    assertThat(open("oci:image", ARM).command()).containsExactly("run", "arm64");
  }

  @Test
  void archive_ofTheOldOrNewDocker_givesItsImage() throws IOException {
    String layer = new String(tar("a", "1"), UTF_8);
    String id = "sha256:" + Digest.of(tar("a", "1"));
    String config =
        "{\"os\":\"linux\",\"architecture\":\"arm64\",\"rootfs\":{\"diff_ids\":[\"%s\"]}}"
            .formatted(id);
    for (String path : List.of("1/layer.tar", "blobs/sha256/1")) {
      String manifest =
          "[{\"Config\":\"c\",\"RepoTags\":[\"docker.io/library/a:1\"],\"Layers\":[\"%s\"]}]"
              .formatted(path);
      Files.write(temp.resolve("a.tar"), tar(path, layer, "c", config, "manifest.json", manifest));
      ContainerImage image = open("docker-archive:a.tar:a:1", ARM);
      assertThat(image.image().digest()).isEqualTo(Digest.of(config.getBytes(UTF_8)));
      assertThat(content(image).size()).isEqualTo(new Unpacked(1, 1));
    }
    assertThatThrownBy(() -> open("docker-archive:a.tar:b:1", ARM))
        .hasMessageContaining("docker.io/library/a:1");
  }

  @ParameterizedTest
  @Tag("images")
  @ValueSource(strings = {"0.0", "0.1", "1.0"})
  void layers_ofTarAndSkopeo_withLongNamesAndSparseFiles_areMeasured(String version)
      throws Exception {
    String script =
        """
        mkdir root; name=root/$(printf %%0120d 0)
        for at in $(seq 30); do echo x | dd of=$name bs=64k seek=$at status=none; done
        truncate -s 3000000 $name; ln $name root/z; cp "$(command -v busybox)" root
        tar --sparse --format=posix --sparse-version=%s -cf layer.tar root
        tar --sparse --format=gnu -cf old.tar root
        tar -b 1 -cf plain.tar root # For zstd:chunked, skopeo drops longer padding, and the digest breaks.
        umoci init --layout made; umoci new --image made:x; umoci raw add-layer --image made:x plain.tar
        skopeo copy -q --dest-compress-format zstd:chunked oci:made:x oci:chunked:x
        """
            .formatted(version);
    try (WorkFolder work = new WorkFolder()) {
      var _ = work.run(List.of("sh", "-ec", "cd \"$0\"\n" + script, temp.toString()));
    }
    Unpacked size = new Unpacked(3_000_000 + Files.size(temp.resolve("root/busybox")), 4);
    assertThat(content(open("oci:chunked", Platform.HERE)).size()).isEqualTo(size);
    List<ImageSource.Layer> sparse =
        List.of(new ImageSource.Layer(temp.resolve("layer.tar"), null));
    assertThat(new ImageContent(sparse, temp, _ -> {}).size()).isEqualTo(size);
    List<ImageSource.Layer> old = List.of(new ImageSource.Layer(temp.resolve("old.tar"), null));
    assertThatThrownBy(() -> new ImageContent(old, temp, _ -> {}))
        .hasMessageContaining("--format=posix");
  }

  @Test
  @Tag("images")
  void zstandard_withMatchesFarBack_inAFrameLongerThanItsWindow_isRead() throws IOException {
    String script =
        "head -c 12000000 /dev/urandom >part; cat part part part part >all; zstd --long=25 <all >packed";
    try (WorkFolder work = new WorkFolder()) {
      var _ = work.run(List.of("sh", "-ec", "cd \"$0\"\n" + script, temp.toString()));
    }
    assertThat(Files.size(temp.resolve("packed"))).isLessThan(13_000_000);
    try (InputStream in = Compression.open(temp.resolve("packed"))) {
      assertThat(Digest.of(in.readAllBytes()))
          .isEqualTo(Digest.of(Files.readAllBytes(temp.resolve("all"))));
    }
  }

  private CondaEnvironment lock(String text) throws IOException {
    return new CondaEnvironment(
        Files.writeString(temp.resolve("a.lock"), text),
        ARM,
        new CondaEnvironment.Options(List.of(), false),
        _ -> {},
        _ -> {});
  }

  private ContainerImage open(String reference, String platform) throws IOException {
    return new ContainerImage(reference, temp, platform, new RegistryOptions(_ -> null));
  }

  private ImageContent content(ImageSource source) throws IOException {
    Path work = Files.createTempDirectory(temp, "work");
    return new ImageContent(source.layers(work, _ -> {}, _ -> {}), work, _ -> {});
  }

  /** Writes an image for two platforms, and returns the digest of its index. */
  private Digest layout(byte[]... layers) throws IOException {
    List<Object> blobs = new ArrayList<>();
    for (byte[] layer : layers) {
      blobs.add(blob(zstd(layer)));
    }
    List<Object> manifests = new ArrayList<>();
    for (String processor : List.of("amd64", "arm64")) {
      Map<String, Object> config =
          Map.of(
              "os",
              "linux",
              "architecture",
              processor,
              "rootfs",
              Map.of(
                  "diff_ids",
                  Stream.of(layers).map(layer -> "sha256:" + Digest.of(layer)).toList()),
              "config",
              Map.of(
                  "Entrypoint",
                  List.of("run"),
                  "Cmd",
                  List.of(processor),
                  "Env",
                  List.of("A=1", "B=2"),
                  "User",
                  "app",
                  "WorkingDir",
                  "/srv"));
      manifests.add(
          blob(json(Map.of("config", blob(json(config)), "layers", blobs)))
              .putPOJO("platform", Map.of("os", "linux", "architecture", processor)));
    }
    byte[] index = json(Map.of("manifests", manifests));
    Files.write(temp.resolve("image/index.json"), json(Map.of("manifests", List.of(blob(index)))));
    return Digest.of(index);
  }

  private ObjectNode blob(byte[] bytes) throws IOException {
    Files.write(
        Files.createDirectories(temp.resolve("image/blobs/sha256")).resolve(Digest.of(bytes).hex()),
        bytes);
    return Json.MAPPER
        .createObjectNode()
        .put("digest", "sha256:" + Digest.of(bytes))
        .put("size", bytes.length);
  }

  private static byte[] json(Object value) throws IOException {
    return Json.MAPPER.writeValueAsBytes(value);
  }

  private static byte[] zstd(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new ZstdOutputStream(packed)) {
      out.write(plain);
    }
    return packed.toByteArray();
  }

  private static byte[] tar(String... namesAndTexts) {
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    for (int i = 0; i < namesAndTexts.length; i += 2) {
      byte[] text = namesAndTexts[i + 1].getBytes(UTF_8);
      tar.writeBytes(header(namesAndTexts[i], text.length));
      tar.writeBytes(Arrays.copyOf(text, Math.ceilDiv(text.length, 512) * 512));
    }
    return tar.toByteArray();
  }

  private static byte[] header(String name, long bytes) {
    ByteBuffer header =
        ByteBuffer.allocate(512)
            .put(name.getBytes(UTF_8))
            .put(124, Long.toOctalString(bytes).getBytes(UTF_8));
    int sum = 8 * ' ' + IntStream.range(0, 512).map(header::get).sum();
    return header.put(148, Integer.toOctalString(sum).getBytes(UTF_8)).array();
  }
}
