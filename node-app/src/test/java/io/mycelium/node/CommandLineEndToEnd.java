package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What only a real process shows: locales, pipes and ports. One node, restarted once. */
@Tag("fleet")
final class CommandLineEndToEnd {
  /** The shell spells the bytes, so the test does not depend on its own locale. */
  private static final String PRELUDE =
      """
      zoe="$(printf 'Zo\\303\\253')"
      export MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA="$PWD/$zoe"
      home="$1"
      m() { "$home/mycelium" "$@"; }
      """;

  @TempDir private Path temp;

  @AfterEach
  void stop() throws Exception {
    shell("m down; rm -r \"$zoe\"");
  }

  private String shell(String script) throws Exception {
    Path output = temp.resolve("output");
    Process process =
        new ProcessBuilder("bash", "-c", PRELUDE + script, "bash", Program.HOME.toString())
            .directory(temp.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(process.waitFor(Program.LIMIT)).as(script).isTrue();
    return new String(Files.readAllBytes(output), UTF_8);
  }

  @Test
  void commands_inAnyLocaleAndPipe_behave() throws Exception {
    String arabic = "JAVA_TOOL_OPTIONS='-Duser.language=ar -Duser.country=EG' ";
    String up = shell("LC_ALL=C " + arabic + "m up --nodes 1 --detach");
    String address =
        up.lines()
            .filter(line -> line.startsWith("READY node-1"))
            .findFirst()
            .orElseThrow(() -> new AssertionError(up))
            .replaceAll(".* ", "");

    assertThat(shell("LC_ALL=POSIX " + arabic + "m status"))
        .contains("healthy", "1 of 1 up", "/Zoë", address);
    assertThat(shell("LANG=xx_YY.UTF-8 LC_ALL= m describe instance \"node-1/$zoe\""))
        .contains("Zoë");
    assertThat(shell("LC_ALL=C m task submit --input \"$(printf 'Zo\\353')\"; echo code $?"))
        .contains("is not valid UTF-8", "code 2");
    assertThat(shell("JAVA_TOOL_OPTIONS=-Duser.language=tr m get INSTANCES")).contains("VERSION");
    assertThat(shell("m events --follow --on node-1 --node node-1 | head -1"))
        .contains("Node|node-1");
    assertThat(shell("m get nodes >/dev/full")).contains("the output could not be written");

    assertThat(shell("m down; m status; echo code $?; m up --detach"))
        .containsPattern("health: +down")
        .contains("code 1", address);
  }
}
