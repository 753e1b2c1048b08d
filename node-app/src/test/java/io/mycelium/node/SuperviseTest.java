package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The main process of a unit, with scripts in the place of two installations. */
final class SuperviseTest {
  private static final String ORDER = "printf '%s\\0' ./next 'WORD=a b' >restart.next";

  private final Path data;

  SuperviseTest(@TempDir Path data) {
    this.data = data;
  }

  /** The lines that the installations print, and then the exit code. */
  private List<String> run(String first, String next) throws Exception {
    Process main =
        new ProcessBuilder(
                "bash",
                "-euc",
                """
        printf '#!/bin/bash\\n%s\\n' "$1" >first
        printf '#!/bin/bash\\n%s\\n' "$2" >next
        chmod +x first next && touch fleet.json
        source "$0/launcher/libexec/supervise.sh"
        supervise ./first up --data .
        """,
                Rooms.ROOT.toAbsolutePath().toString(),
                first,
                next)
            .directory(data.toFile())
            .start();
    try {
      assertThat(main.waitFor(Duration.ofSeconds(30))).isTrue();
      return (new String(main.getInputStream().readAllBytes(), UTF_8) + main.exitValue())
          .lines()
          .toList();
    } finally {
      main.destroyForcibly();
    }
  }

  @Test
  void restart_startsTheNextInstallation_withItsVariables() throws Exception {
    assertThat(run(ORDER, "echo $WORD $*")).containsExactly("a b up --data .", "0");
  }

  @Test
  void installation_thatDoesNotStart_isReplacedByTheFormer() throws Exception {
    assertThat(run("echo first; [ -e failed ] || " + ORDER, "echo next | tee failed; exit 1"))
        .containsExactly("first", "next", "first", "0");
  }

  @Test
  void refusedStart_withoutPrograms_isLeftToTheManager() throws Exception {
    assertThat(run("exit 1", "")).containsExactly("1");
  }

  @Test
  void stop_duringARestart_endsWhatTheWardenHasLeft() throws Exception {
    String first = "trap '' TERM; echo $1; [ $1 = up ] || exit; touch warden.json; " + ORDER;
    assertThat(run(first + "; kill $PPID", "echo next")).containsExactly("up", "down", "143");
  }
}
