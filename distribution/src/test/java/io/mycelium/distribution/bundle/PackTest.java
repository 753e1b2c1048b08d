package io.mycelium.distribution.bundle;

import static io.mycelium.distribution.trust.TestKeys.PUBLISHER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.Golden;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.GroupKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PackTest {
  private static final Declaration PROGRAM =
      Declaration.ofProgram(
          new ComponentId("a"),
          Version.parse("1.0.0"),
          Declaration.ANY_PLATFORM,
          0,
          Map.of(),
          new Program(
              Map.of("main", new Program.Operation(List.of("sh"))),
              Map.of(),
              false,
              Set.of(),
              Map.of()));

  @TempDir private Path temp;

  private Path file(byte[] bytes) throws IOException {
    return Files.write(Files.createTempFile(temp, "", ""), bytes);
  }

  private PreparedBundle pack(ProgramTree tree) throws IOException {
    return PackWriter.pack(PROGRAM, tree, Set.of("sbom"), Files.createTempDirectory(temp, ""));
  }

  @Test
  void tree_survivesEncryptionSigningAndUnpacking() throws IOException {
    Path small = file(new byte[] {1, 2, 3});
    Path large = file(new byte[2 << 20]);
    Map<String, Path> files =
        Map.of(
            "données/日本語 😀.txt", small,
            "pack/00000", small,
            "a:b\\c*?.", file(new byte[0]),
            "sbom", small,
            "bin/größer", large);
    Map<String, String> links = Map.of("n/.bin/x", "bin/größer", "n/top", ".");
    PreparedBundle packed = pack(new ProgramTree(files, Set.of("bin/größer", "pack/00000"), links));
    GroupKey group = GroupKey.generate(new SecureRandom());
    Map<String, Path> encrypted =
        ConfidentialFiles.encrypt(
            packed.files(),
            List.of(group.publicKey()),
            Files.createDirectory(temp.resolve("encrypted")),
            new SecureRandom());
    Path bundle = temp.resolve("a.bundle");
    Manifest written = BundleWriter.write(packed.declaration(), encrypted, PUBLISHER, bundle);
    Path slot = temp.resolve("slot");

    try (BundleReader reader = BundleReader.open(bundle)) {
      VerifiedManifest signed =
          ComponentSignatureVerifier.verify(reader.envelope(), PUBLISHER.publicKeys());
      assertThat(signed.manifest()).isEqualTo(written);
      assertThat(reader.extract(signed, _ -> true, slot)).hasSize(4).contains(slot.resolve("sbom"));
    }
    ConfidentialFiles.decrypt(written, slot, List.of(group));
    written.restoreIn(slot, 0);

    assertThat(packed.files()).containsValue(large);
    assertThat(written.unpackedCopyBytes()).as("without the large file").isBetween(9L, 1L << 20);
    assertThat(written.chunkBytes()).isEqualTo(4 << 20);
    assertThat(written.declaration().extras().unpacked())
        .isEqualTo(new Unpacked(9 + (2 << 20), 12));
    files.forEach((path, file) -> assertThat(slot.resolve(path)).hasSameBinaryContentAs(file));
    assertThat(Files.readSymbolicLink(slot.resolve("n/.bin/x"))).hasToString("../../bin/größer");
    assertThat(slot.resolve("n/top/n/.bin/x")).isExecutable();
    assertThat(slot.resolve("pack/00000")).isExecutable();
    assertThat(Files.isExecutable(slot.resolve("sbom"))).isFalse();
    assertThat(temp.resolve("slot.entries")).doesNotExist();
  }

  @Test
  void editOfAScript_keepsThePacksOfTheLibraries() throws IOException {
    Map<String, Path> files = new TreeMap<>(Map.of("index.js", file(new byte[10])));
    Path library = file(new byte[200_000]);
    for (int i = 0; i < 40; i++) {
      files.put("node_modules/%d/index.js".formatted(i), library);
    }
    Layout before = pack(new ProgramTree(files, Set.of(), Map.of())).layout();
    files.put("src/new.js", file(new byte[20]));
    List<Chunk> chunks =
        new ArrayList<>(pack(new ProgramTree(files, Set.of(), Map.of())).layout().chunks());

    chunks.removeAll(before.chunks());

    assertThat(before.entries()).hasSizeBetween(3, 12);
    assertThat(chunks).singleElement().matches(chunk -> chunk.lengthBytes() < 200);
  }

  @Test
  void largeFile_thatHasGrownSinceThePacking_isNotSigned() throws IOException {
    Path log = file(new byte[2 << 20]);
    PreparedBundle packed =
        pack(new ProgramTree(Map.of("log", log), Set.of(), Map.of()))
            .withVersion(Version.parse("1.0.1"));
    Files.write(log, new byte[(2 << 20) + 1]);

    assertThatThrownBy(() -> packed.sign(PUBLISHER, temp.resolve("a.bundle")))
        .hasMessageContainingAll(log.toString(), "must not change");
  }

  @Test
  void unpackedSize_belongsToVersion3Alone() throws IOException {
    Map<String, Path> files = Map.of("layer", file(new byte[1]), "more", file(new byte[1]));
    Declaration plain = TestBundles.declaration("acme.image", "1.0.0");
    Declaration sized = plain.withExtras(Extras.NONE.withUnpacked(new Unpacked(1L << 40, 7)));
    Layout layout = new PreparedBundle(sized, files).layout();
    Manifest manifest = new Manifest(sized, PUBLISHER.id(), layout);
    byte[] encoded = ManifestCodec.encode(manifest);

    assertThat(layout.chunks()).hasSize(2);
    assertThat(ManifestCodec.decode(encoded)).isEqualTo(manifest);
    assertThat(encoded).startsWith(0xb5, 0, 3).endsWith(23, 0x82, 0x1b, 0, 0, 1, 0, 0, 0, 0, 0, 7);
    assertThatThrownBy(() -> new Manifest(plain, PUBLISHER.id(), layout))
        .hasMessageContaining("version 3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          file ../out                       | 1 | 1 | has a part
          file /out                         | 1 | 1 | has a part
          link a ../out                     | 0 | 1 | has a part
          folder a; link b a; file b/c      | 1 | 3 | is in no folder
          file a/b                          | 1 | 1 | is in no folder
          link a b; file a                  | 1 | 2 | twice
          file a; entry a other             | 2 | 2 | twice
          entry a ../slot.entries/other     | 1 | 1 | has a part
          entry a pack/0                    | 9 | 1 | no unused file
          entry a other; entry b other      | 2 | 2 | no unused file
          file a; file b                    | 1 | 2 | more bytes
          folder a; folder b                | 0 | 1 | more paths
          file a                            | 2 | 1 | less than
          link a                            | 0 | 1 | ends inside
          device a                          | 0 | 1 | unknown kind
          file a                            | 1 | 1 | no record names the entry
          file odd                          | 1 | 1 | executable byte 2
          """)
  void wrongPack_isRefused(String records, long bytes, long paths, String message)
      throws IOException {
    Path slot = Files.createDirectories(temp.resolve("slot/pack")).resolveSibling("");
    Files.write(slot.resolve("pack/0"), encode(records));
    Files.write(slot.resolve("other"), new byte[1]);
    List<Entry> entries = List.of(new Entry("other", 1), new Entry("pack/0", 1));

    assertThatThrownBy(() -> PackReader.unpack(entries, new Unpacked(bytes, paths), slot, 0))
        .isInstanceOfAny(VerificationException.class, IOException.class)
        .hasMessageContaining(message);
    assertThat(temp.toFile().list()).containsExactly("slot");
  }

  @Test
  void unpack_countsBlocks_andLeavesTheReserve() throws IOException {
    long free = Files.getFileStore(temp).getUsableSpace();
    Unpacked emptyFiles = new Unpacked(0, Pack.MAX_PATHS);
    Path slot = Files.createDirectory(temp.resolve("slot"));

    assertThatThrownBy(() -> PackReader.unpack(List.of(), emptyFiles, slot, free - (1 << 20)))
        .hasMessageContaining("free space there");
  }

  private static byte[] encode(String records) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    for (String each : records.split("; ", -1)) {
      String[] words = each.split(" ", -1);
      int kind = List.of("folder", "link", "file", "entry", "device").indexOf(words[0]);
      out.write(kind);
      Pack.writeText(out, words[1]);
      if (kind == Pack.FILE || kind == Pack.ENTRY) {
        out.write(words[1].equals("odd") ? 2 : 0);
      }
      if (kind == Pack.FILE) {
        out.writeLong(1);
        out.write('x');
      } else if (words.length > 2) {
        Pack.writeText(out, words[2]);
      }
    }
    return bytes.toByteArray();
  }

  @Test
  void sandboxOfAProgram_keepsItsEncoding() throws IOException {
    SandboxSpec spec =
        new SandboxSpec(
            "1:2",
            Map.of("main", "/srv"),
            List.of("data"),
            List.of("meter"),
            new Image("a:1", Digest.of(new byte[0]), true));
    CborWriter out = new CborWriter();
    ProgramCodec.write(
        out, new Program(Map.of(), Map.of(), false, Set.of(), Map.of(), false, spec));

    Golden.check("sandbox.cbor", out.toBytes());
    assertThat(ProgramCodec.read(new CborReader(out.toBytes(), 1_000)).sandbox()).isEqualTo(spec);
  }
}
