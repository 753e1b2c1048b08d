package io.mycelium.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.node.link.LinkCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The checks of {@code compatibility/} that need no running fleet. */
final class ReleasedSamplesTest {
  /**
   * A usual absolute path, a file URL but that of the sample, or a member address off loopback. The
   * pattern begins with the slash that they share, which keeps the search of large files fast. A
   * path below a digest belongs to an unpacked image.
   */
  private static final Pattern PATH_OR_HOST =
      Pattern.compile(
          "/(?:(?<![A-Za-z]/)(?<![0-9a-f]{64}/)(tmp|home|root|work|Users|var|opt|usr|mnt|srv)/[\\w./-]+"
              + "|(?<=file:/)(?!//mycelium-sample/)[\\w./-]+"
              + "|(?<=:/)(?<!ssh:/)/[\\w-]+@(?!127\\.)[\\w.-]+)");

  private static final Pattern BLOB = Pattern.compile("\\b0x(\\p{XDigit}+)");
  private static final ObjectMapper CBOR = new CBORMapper();

  @Test
  void commands_ofTheLastRelease_stillExist() throws IOException {
    assertThat(Files.readAllLines(Samples.last().resolve("commands.txt")))
        .isNotEmpty()
        .isSubsetOf(Surface.commands());
  }

  @Test
  void settings_ofTheLastRelease_stillExist() throws IOException {
    assertThat(Files.readAllLines(Samples.last().resolve("settings.txt")))
        .isNotEmpty()
        .isSubsetOf(Surface.settings());
  }

  @ParameterizedTest
  @MethodSource(Samples.AFTER_THE_FIRST)
  void export_ofARelease_verifiesAndAnswersAsBefore(Path release) throws Exception {
    Samples.assertAnswers(release.resolve("export-answers.txt"), new Surface(release), "");
  }

  @ParameterizedTest
  @MethodSource(Samples.SINCE_PROGRAMS)
  void exportOfPrograms_ofARelease_verifiesAndAnswersAsBefore(Path release) throws Exception {
    Samples.assertAnswers(release.resolve("programs-export-answers.txt"), new Surface(release), "");
  }

  /** A worker and its gateway may be of neighbouring releases, so both directions count. */
  @Test
  void linkMessages_ofTheLastRelease_areReadAndWrittenBackWhole() throws IOException {
    Map<String, Class<?>> types = LinkSamples.types();
    List<String> lines = Files.readAllLines(Samples.last().resolve("link.txt"));
    assertThat(lines).hasSizeGreaterThan(200);
    for (String line : lines) {
      String[] words = line.split(" ", 2);
      Class<?> type = Objects.requireNonNull(types.get(words[0]), words[0]);
      byte[] stored = Base64.getDecoder().decode(words[1]);
      byte[] now = LinkCodec.write(type, LinkCodec.read(stored, type));
      assertContains(CBOR.readTree(now), CBOR.readTree(stored), words[0]);
    }
  }

  private static void assertContains(JsonNode now, JsonNode stored, String path) {
    if (stored.isObject()) {
      stored.forEachEntry((key, value) -> assertContains(now.path(key), value, path + "." + key));
    } else if (stored.isArray()) {
      assertThat(now.size()).as(path).isEqualTo(stored.size());
      for (int i = 0; i < stored.size(); i++) {
        assertContains(now.path(i), stored.path(i), path + "[]");
      }
    } else {
      assertThat(now).as(path).isEqualTo(stored);
    }
  }

  @Test
  void samples_ofTheLastRelease_nameNoPathOrHostOfAMachine() throws IOException {
    samples_ofARelease_nameNoPathOrHostOfAMachine(Samples.last());
  }

  @Tag("upgrade")
  @ParameterizedTest
  @MethodSource(Samples.EARLIER)
  void samples_ofARelease_nameNoPathOrHostOfAMachine(Path release) throws IOException {
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(release)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        search(file.toString(), Files.readAllBytes(file), found);
      }
    }
    assertThat(found).isEmpty();
  }

  private static void search(String name, byte[] content, List<String> found) throws IOException {
    String text = new String(content, ISO_8859_1);
    PATH_OR_HOST.matcher(text).results().forEach(path -> found.add(name + ": " + path.group()));
    if (name.endsWith(".cql")) {
      for (MatchResult blob : BLOB.matcher(text).results().toList()) {
        search(name + "!blob", HexFormat.of().parseHex(blob.group(1)), found);
      }
    }
    // What is no archive has no entries.
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(content))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        // A path in a class is a constant of the program, such as /usr/sbin.
        if (!entry.getName().endsWith(".class")) {
          search(name + "!" + entry.getName(), zip.readAllBytes(), found);
        }
      }
    }
  }
}
