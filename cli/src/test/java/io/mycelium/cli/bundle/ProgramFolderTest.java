package io.mycelium.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.extension.HealthCheck;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProgramFolderTest {
  private static final String PLAIN =
      "component: a\noperations:\n  main:\n    command: [sh, a.sh]\n";

  @TempDir private Path temp;

  private Path write(String name, String text) throws IOException {
    Path file = temp.resolve("program").resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private PreparedBundle read(String yaml) throws IOException {
    return ProgramFolder.read(write("component.yaml", yaml).resolveSibling(""), null).bundle();
  }

  @Test
  void file_withAMarkOrCrLf_declaresTheSame() throws IOException {
    String full =
        PLAIN + "memory: 64 MiB\nnetwork: true\nenv: {A: 1.10, B: no}\nplatform: linux-arm64\n";
    Declaration declared = read(full).declaration();

    assertThat(declared.memoryBytes()).isEqualTo(64 << 20);
    assertThat(declared.platform()).isEqualTo("linux-aarch64");
    assertThat(declared.extras().program())
        .isEqualTo(
            new Program(
                Map.of("main", new Program.Operation(List.of("sh", "-e", "a.sh"))),
                Map.of("A", "1.10", "B", "no"),
                true,
                Set.of(),
                Map.of()));
    assertThat(read(Character.toString(0xfeff) + full.strip().replace("\n", "\r\n")).declaration())
        .isEqualTo(declared);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          memory: lots | line 5, field 'memory': 'lots' is not like 64 MiB
          version: 1.0 | line 5, field 'version'
          network: yes | line 5, field 'network': 'yes' is neither true nor false
          platform: vax | line 5, field 'platform': no node has the platform
          memroy: 1 | line 5, field 'memroy': unknown field; there are component, version
          component: b | line 5, field 'component': it is also in line 1
          env: {MYCELIUM_TASK: x} | line 5, field 'env.MYCELIUM_TASK'
          "\tmemory: 1" | line 5: YAML allows no tab here
          "  b: {command: sh b.sh}" | line 5, field 'operations.b.command': expected a list
          "  b: {command: []}" | line 5, field 'operations.b.command': the command is empty
          "  b: {description: x}" | line 5, field 'operations.b': the field 'command' is missing
          "    health: {}" | field 'operations.main.health': give one of
          "    health: {http: /, tcp: true}" | field 'operations.main.health': give one of
          "    health: {http: up}" | field 'operations.main.health.http': 'up' is not a path
          "    health: {tcp: true, timeout: 2h}" | give 100 ms to 1 h
          "    health: {command: [./gone]}" | './gone' is no file in
          "  b c: {command: [sh]}" | line 5, field 'operations.b c'
          "  b: {command: [./gone]}" | './gone' is no file in
          "  b: {command: [component.yaml]}" | is not executable: run chmod +x
          "  b: {command: [a, $MYCELIUM_OUTPUT]}" | line 5, field 'operations.b': $MYCELIUM_OUTPUT is none of
          "  b: {command: [sh}" | line 5: expected ',' or ']'
          """)
  void wrongLine_isNamedWithItsField(String line, String message) {
    assertThatThrownBy(() -> read(PLAIN + line))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining(message);
  }

  @Test
  void port_inACommand_impliesACheck_unlessTheFileSetsIt() throws IOException {
    String listens = PLAIN.replace("a.sh", "--port=$PORT");

    assertThat(read(listens).declaration().healthChecks())
        .isEqualTo(Map.of("main", HealthCheck.of(HealthCheck.Kind.TCP, List.of())));
    assertThat(read(listens + "env: {PORT: 80}").declaration().healthChecks()).isEmpty();
    assertThat(read(PLAIN.replace("a.sh", "$PORTAL")).declaration().healthChecks()).isEmpty();
    assertThat(
            read(PLAIN.replace("a.sh", "-c, read PORT; echo $PORT")).declaration().healthChecks())
        .isEmpty();
    assertThatThrownBy(() -> read(listens + "network: false"))
        .hasMessageContaining("needs the network");
  }

  @Test
  void script_withCrLf_isRefusedAsACommand() throws IOException {
    assertThat(write("a.sh", "#!/bin/sh\r\ntrue\r\n").toFile().setExecutable(true)).isTrue();

    assertThatThrownBy(() -> read(PLAIN.replace("sh, ", "./")))
        .hasMessageContaining("LF line ends");
  }

  @Test
  void executableBitsAndLinks_surviveSigningAndUnpacking() throws IOException {
    Path tool = write("bin/tool", "#!/bin/sh\n");
    assertThat(tool.toFile().setExecutable(true)).isTrue();
    write(".git/config", "private");
    Files.createSymbolicLink(tool.resolveSibling("../alias"), tool);
    Files.createSymbolicLink(tool.resolveSibling("top"), Path.of(".."));
    SigningKey key = SigningKey.generate(new SecureRandom());
    Path bundle = temp.resolve("a.bundle");
    Path slot = Files.createDirectory(temp.resolve("slot"));
    PreparedBundle prepared =
        read(PLAIN.replace("sh, a.sh", "./alias") + "    health: {http: /up, timeout: 2s}");
    var _ = prepared.sign(key, bundle);

    try (BundleReader reader = BundleReader.open(bundle)) {
      VerifiedManifest signed =
          ComponentSignatureVerifier.verify(
              reader.envelope(), TrustView.of(NamePattern.ALL, key.publicKeys()));
      assertThat(reader.extract(signed, _ -> true, slot)).hasSize(2);
      assertThat(signed.manifest().declaration()).isEqualTo(prepared.declaration());
      signed.manifest().restoreIn(slot, 0);
    }

    assertThat(Files.readSymbolicLink(slot.resolve("alias"))).hasToString("bin/tool");
    assertThat(slot.resolve("bin/top/alias")).isExecutable();
    assertThat(Files.isExecutable(slot.resolve("component.yaml"))).isFalse();
  }

  @Test
  void link_outOfTheFolder_isRefused() throws IOException {
    Files.createSymbolicLink(
        write("a.sh", "").resolveSibling("out"), Files.createFile(temp.resolve("other")));

    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining("replace the link with a copy");
  }

  @Test
  void key_insideTheFolder_isRefused() throws IOException {
    Path key = write("my.key", "");

    assertThatThrownBy(() -> ProgramFolder.refuseSecrets(key.resolveSibling(""), key))
        .hasMessageContaining("every node would get it");

    write(".myceliumignore", "*.key");
    ProgramFolder.refuseSecrets(key.resolveSibling(""), key);
  }

  @Test
  void otherSpellings_declareTheSame() throws IOException {
    Path file =
        write(
            "component.yml",
            "x-run: &run {command: [sh, a.sh]}\ncomponent: a\nmemory: 1.5G\noperations: {main: {<<: *run}}");

    assertThat(ProgramFolder.read(file.resolveSibling(""), null).bundle().declaration())
        .isEqualTo(read(PLAIN + "memory: 1536 MiB").declaration());
  }

  @Test
  void envFileWithAName_andAGitIgnoredFileWithATellingName_areRefused() throws IOException {
    write(".gitignore", "/secrets/\n*.password\n/dist/\nnode_modules");
    String refused = ".env-ada, .env_prod, db.password, dist/API_TOKEN.txt, secrets/db";
    String others =
        ".env-example, token.txt, docs/secrets/a, dist/token.js, dist/tokenizer.json,"
            + " dist/added_tokens.json, node_modules/a/secrets/b";
    for (String name : (refused + ", " + others).split(", ", -1)) {
      write(name, "made-up");
    }

    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining(": " + refused + ". Add");

    write(".myceliumignore", ".env*\n/secrets/\n*.password\n!/dist/API_TOKEN.txt");
    assertThat(read(PLAIN).files()).containsKeys("dist/API_TOKEN.txt", "token.txt");
  }

  @Test
  void secrets_areRefusedUntilAllowedOrIgnored() throws IOException {
    Files.createDirectory(temp.resolve(".git"));
    Files.writeString(temp.resolve(".gitignore"), "/program/dist/");
    write(".gitignore", ".env");
    write(".env", "A=1");
    write(".env.example", "A=");
    write("dist/a", "-----BEGIN PRIVATE KEY----- begins a key");
    write("dist/b/id", "-----BEGIN EC PRIVATE KEY-----\r\n" + "A".repeat(64));

    assertThatThrownBy(() -> read(PLAIN))
        .hasMessageContainingAll(": .env, dist/b/id.", "'/.env' leaves it out", "'!/.env' allows");
    write(".myceliumignore", "!/.env\n!dist/**");
    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining(": dist/b/id.");

    write(".myceliumignore", "!/.env\n!dist/**/i*");
    assertThat(read(PLAIN).files()).hasSize(6);

    write(".myceliumignore", ".env*\ndist");
    assertThat(notes(PLAIN)).isEmpty();
    assertThat(read(PLAIN).files()).containsOnlyKeys(".gitignore", "component.yaml");
  }

  @Test
  void gitIgnoredFiles_areRefusedUntilAllowedOrLeftOut_exceptBuildOutputs() throws IOException {
    write(".gitignore", "*.local.yaml\n/data/\n/dist/*\nnode_modules/\n/libs\n/app\n*.jar\nsbom.*");
    write("app", "\177ELF");
    write("sbom.cdx.json", "{}");
    List<String> built =
        List.of(
            "a.jar",
            "dist/a.js",
            "node_modules/a/a.local.yaml",
            "libs/a-1.dist-info/RECORD",
            "libs/six.py");
    for (String name : built) {
      write(name, "");
    }
    for (String name : List.of("urls.local.yaml", "data/a", "data/b", "dist/a.local.yaml")) {
      write(name, "made-up");
    }

    assertThatThrownBy(() -> read(PLAIN))
        .hasMessageContainingAll(
            ": data, urls.local.yaml, dist/a.local.yaml.", "'/data' leaves it out", "'!/data'");

    write(".myceliumignore", "*.local.yaml\n!/data");
    assertThat(read(PLAIN).files())
        .containsKeys("app", "a.jar", "dist/a.js", "libs/six.py", "data/a")
        .doesNotContainKey("urls.local.yaml");
  }

  @Test
  void folder_thatGitIgnoresAsAWhole_followsOnlyItsOwnRules() throws IOException {
    Files.createDirectory(temp.resolve(".git"));
    Files.writeString(temp.resolve(".gitignore"), "*");
    write("a.sh", "");
    assertThat(read(PLAIN).files()).containsKey("a.sh");

    write(".gitignore", "notes");
    write("notes", "");
    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining(": notes.");
  }

  @Test
  void file_thatGitsExcludesFileNames_isRefused() throws Exception {
    Path excludes = Files.writeString(temp.resolve("excludes"), "*.mine");
    assertThat(new ProcessBuilder("git", "init", "-q", temp.toString()).start().waitFor()).isZero();
    Files.writeString(temp.resolve(".git/config"), "[core]\nexcludesFile = " + excludes);
    write("a.mine", "");

    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining(": a.mine.");
  }

  @Test
  void hiddenFiles_withLogins_areRefused() throws IOException {
    write(".netrc", "machine a password b");
    write(".aws/credentials", "[default]");
    write(".npmrc", "//npm.example/:_authToken=abc");
    write("other/.npmrc", "//npm.example/:_authToken=${TOKEN}");
    write("other/requirements.txt", "requests_auth==7.0.0");
    write("old/.npmrc", "_auth=bWFkZTp1cA==");

    assertThatThrownBy(() -> read(PLAIN))
        .hasMessageContaining(": .netrc, .npmrc, .aws/credentials, old/.npmrc.");
  }

  @Test
  void virtualEnvironment_isRefusedWithAWayThatWorks() throws IOException {
    write(".venv/pyvenv.cfg", "");
    Files.createSymbolicLink(write(".venv/bin/activate", "").resolveSibling("python"), temp);
    assertThatThrownBy(() -> read(PLAIN))
        .hasMessageContainingAll("add the line '/.venv/' to", "--target vendor");

    write(".myceliumignore", "/.venv/");

    assertThat(read(PLAIN).files()).containsOnlyKeys("component.yaml");
  }

  @Test
  void link_toAnIgnoredFile_isRefused() throws IOException {
    Files.createSymbolicLink(write("d/a", "").resolveSibling("../b"), Path.of("d/a"));
    write(".myceliumignore", "d/");

    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining("is not published with the folder");
  }

  @Test
  void name_thatIsNotUtf8_isRefused_andADecomposedOneIsNamed() throws IOException {
    Path decomposed = write("e\u0301", "");
    assertThat(notes(PLAIN)).singleElement().asString().contains("NFC");

    Files.createFile(Path.of(URI.create(decomposed.resolveSibling("").toUri() + "caf%E9")));
    assertThatThrownBy(() -> read(PLAIN)).hasMessageContaining("is not UTF-8");

    write(".myceliumignore", "caf?");
    assertThat(read(PLAIN).declaration().extras().unpacked()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          command: [a, $MYCELIUM_STATE/x, $MYCELIUM_INPUT_A, -p$PORT, $1]  | false
          command: [sh, -c, 'ls $MYCELIUM_STATE $MYCELIUM_INPUT_A']        | false
          command: [a, --out=$MYCELIUM_OUTPUTS/x]                          | true
          command: [a], health: {command: [b, '${MYCELIUM_STATE}']}        | true
          """)
  void variable_thatIsReplaced_needsPacksOnlyInsideAWord(String operation, boolean packed)
      throws IOException {
    String yaml = PLAIN + "  b: {" + operation + "}";

    assertThat(read(yaml).declaration().extras().unpacked() != null).isEqualTo(packed);
    assertThat(notes(yaml)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          "  b: {command: [a, -n$MYCELIUM_INPUT_A]}"          | MYCELIUM_INPUT_A | only as a whole word
          "  b: {command: [a, -j$MYCELIUM_CPUS]}"             | MYCELIUM_CPUS    | only as a whole word
          "  b: {command: [a, 'b $MYCELIUM_STATE']}"          | MYCELIUM_STATE   | a word with spaces
          "  b: {command: [a, $HOME/b]}"                      | HOME             | 'operations.b': $HOME would stay text
          "  b: {command: [a], health: {command: [b, $HOME]}}" | HOME            | 'operations.b.health': $HOME
          "  b: {command: [a, -o$MYCELIUM_OUTPUT]}"           | MYCELIUM_OUTPUT  | it is none of
          env: {A: $MYCELIUM_STATE/a}                         | MYCELIUM_STATE   | nothing is replaced in env
          env: {A: $PORT}                                     | PORT             | 'env.A': $PORT would stay text
          """)
  void variable_thatStaysText_isRefused_unlessTheFileListsIt(String line, String name, String why)
      throws IOException {
    String remedy = "unreplaced: [%s]".formatted(name);

    assertThatThrownBy(() -> read(PLAIN + line))
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("line 5", why, remedy);
    assertThat(notes(PLAIN + line + "\n" + remedy)).isEmpty();
  }

  private List<String> notes(String yaml) throws IOException {
    try (ProgramFolder folder =
        ProgramFolder.read(write("component.yaml", yaml).resolveSibling(""), null)) {
      return folder.notes();
    }
  }
}
