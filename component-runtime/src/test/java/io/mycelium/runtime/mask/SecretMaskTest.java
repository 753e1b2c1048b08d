package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.runtime.exec.StdoutFile;
import io.mycelium.runtime.exec.TerminalLine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SecretMaskTest {
  private static SecretMask of(String... values) {
    return SecretMask.of(Stream.of(values).map(value -> value.getBytes(UTF_8)).toList());
  }

  @Test
  void apply_replacesEachSecret_alsoOverlappingOnes_andNothingElse() {
    SecretMask mask = of("made-up", "up-token", "abc", "");

    assertThat(mask.apply("made-up, é made-up-token; made-u abc YWJj"))
        .isEqualTo("***, é ***; made-u abc YWJj");
  }

  @Test
  void apply_masksEachLineOfAValue_butNoLoneBracket() {
    SecretMask mask = of("{\r\n  \"key\": \"made-up\"\r\n}\r\n");

    assertThat(mask.apply("{")).isEqualTo("{");
    assertThat(mask.apply("{\"key\":\"made-up\"}")).isEqualTo("{\"***\"}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEBUG=true\nTOKEN=made-up-token\n",
        "export TOKEN=\"made-up-token\" # the API's",
        "db:\n  password: made-up-token",
        "{\"debug\": \"true\", \"key\": \"first line\\nmade-up-token\\n\"}",
        "postgres://app:made-up-token@db.example/true"
      })
  void apply_masksALongValueWithinSettingsOrAnAddress(String secret) {
    assertThat(of(secret).apply("true: Bearer made-up-token")).isEqualTo("true: Bearer ***");
  }

  @Test
  void stdout_isMaskedOnce_andALinkToItKeepsItsContent(@TempDir Path folder) throws IOException {
    new MaskFile(folder).write(List.of("made-up-token".getBytes(UTF_8)));
    StdoutFile stdout = new StdoutFile(folder);
    String printed = "a made-up-token\n".repeat(20_000);
    Path stored =
        Files.createLink(folder.resolve("stored"), Files.writeString(stdout.path(), printed));

    stdout.mask();

    assertThat(Files.readString(stdout.path())).isEqualTo("a ***\n".repeat(20_000));
    assertThat(Files.readString(stored)).isEqualTo(printed);
    assertThat(folder.resolve("stdout.masked")).exists();
  }

  @Test
  void apply_knowsTheQuotingOfShellsJsonAndUrls() {
    SecretMask mask = of("it's/a\\b \"c\"&d");

    assertThat(
            Stream.of(
                "it'\\''s/a\\b \"c\"&d",
                "it'\"'\"'s/a\\b \"c\"&d",
                "it's\\/a\\\\b \\\"c\\\"&d",
                "it%27s%2Fa%5Cb%20%22c%22%26d"))
        .allSatisfy(form -> assertThat(mask.apply("<" + form + ">")).isEqualTo("<***>"));
  }

  @ParameterizedTest
  @CsvSource({
    "https://chat.example/services/T01/B02/madeUpHook1357, /services/T01/B02/madeUpHook1357",
    "made/up+to ken*~=, made%2Fup%2Bto+ken%2A~%3D",
    "made/up+to ken*~=, made%2Fup%2Bto+ken*%7E%3D",
    "made/up+to ken*~=, made/up%2Bto%20ken%2A~%3D",
    "mäde\tup😀, m\\u00e4de\\tup\\ud83d\\ude00",
    "mäde\tup, m\\xc3\\xa4de\\tup",
    "postgres://app:m%C3%A4de%40up+%24%@db.example/app, mäde@up+$%"
  })
  void apply_knowsWhatWebClientsAndPythonPrint(String secret, String printed) {
    assertThat(of(secret).apply("<" + printed + ">")).isEqualTo("<***>");
  }

  @Test
  void apply_leavesThePathOfAnAddressWithoutAToken() {
    assertThat(of("https://chat.example/api/v2/alerts").apply("/api/v2/alerts"))
        .isEqualTo("/api/v2/alerts");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a:", "me:", "bob:"})
  void apply_findsASecretWithinBase64(String user) {
    String header = Base64.getEncoder().encodeToString((user + "made-up-token").getBytes(UTF_8));

    assertThat(of("made-up-token\n").apply(header)).matches(".{0,6}\\*{3}.{0,6}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "QQQQ",
        "QQ'QQ $QQ \\QQ \"QQ",
        "QQ\tQQ",
        "QQäQQ",
        "QQä\tQQ\033QQ\001QQ",
        "QQQQ\nQQ\tQQ\r\nQQQäQ",
        "QQQQ QQ\nQQ'QQ"
      })
  void trace_ofBash_showsNoPartOfASecret(String secret) throws IOException {
    for (String locale : List.of("C", "C.UTF-8")) {
      ProcessBuilder bash =
          new ProcessBuilder(
                  "bash",
                  "-xc",
                  "s=$(cat); export t=\"<$s>\"; a=(\"$s\"); echo $s; [[ x == \"$s\" ]]; printf %q \"$s\"")
              .redirectErrorStream(true);
      bash.environment().put("LC_ALL", locale);
      Process tracing = bash.start();
      tracing.getOutputStream().write(secret.getBytes(UTF_8));
      tracing.getOutputStream().close();
      String trace = new String(tracing.getInputStream().readAllBytes(), UTF_8);

      assertThat(trace).contains("Q");
      assertThat(trace.lines().map(line -> TerminalLine.masked(line, of(secret))))
          .noneMatch(line -> line.contains("Q"));
    }
  }

  @Test
  void secret_thatIsColouredOrOverwrittenInPart_isMasked() {
    SecretMask mask = of("made-up-token");

    assertThat(TerminalLine.masked("made-\033[31mup\033[m-token", mask)).isEqualTo("***");
    assertThat(TerminalLine.masked("made-up-token\rx", mask)).isEqualTo("x**");
  }

  @Test
  void copy_masksALongSecretAtEachDistanceFromABlocksEnd() throws IOException {
    String secret = IntStream.range(100, 167).mapToObj(Integer::toString).collect(joining());
    SecretMask mask = of(secret);
    for (int before = (64 << 10) - 300; before <= 64 << 10; before += 7) {
      String filler = ".".repeat(before);
      ByteArrayOutputStream masked = new ByteArrayOutputStream();

      byte[] text = (filler + secret + "end").getBytes(UTF_8);
      assertThat(mask.copy(new ByteArrayInputStream(text), masked)).isTrue();

      assertThat(masked.toString(UTF_8).substring(before)).matches("\\*{3,6}end");
    }
  }

  @Test
  void copy_masksASecretInTheMiddleOfABlockThatEndsWithPadding() throws IOException {
    String filler = ".".repeat((32 << 10) - 6);
    String padding = "\0".repeat(64 << 10);
    ByteArrayOutputStream masked = new ByteArrayOutputStream();

    byte[] text = (filler + "made-up-token" + padding).getBytes(UTF_8);
    assertThat(of("made-up-token").copy(new ByteArrayInputStream(text), masked)).isTrue();

    assertThat(masked.toString(UTF_8)).isEqualTo(filler + "***" + padding);
  }

  @Test
  void file_holdsNoValue_andMasksAfterTheSecretsAreGone(@TempDir Path folder) throws IOException {
    new MaskFile(folder).write(List.of("made-up-token".getBytes(UTF_8)));

    assertThat(Files.readString(folder.resolve("mask"), ISO_8859_1)).doesNotContain("made");
    assertThat(new MaskFile(folder).read().apply("a made-up-token")).isEqualTo("a ***");
  }

  @Test
  void folder_ofAnOlderRelease_isMaskedByItsSecrets(@TempDir Path folder) throws IOException {
    Path secrets = Files.createDirectory(folder.resolve("secrets"));
    Files.writeString(secrets.resolve("token"), "made-up-token");
    Files.writeString(secrets.resolve(".settings.json"), "plain");
    new MaskFile(folder).complete();
    Files.delete(secrets.resolve("token"));

    assertThat(new MaskFile(folder).read().apply("plain made-up-token")).isEqualTo("plain ***");
  }
}
