package io.mycelium.runtime.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.runtime.confinement.Uptime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The processes around a program that may outlive its node's JVM.
 *
 * @param shell the JVM's child, and the parent of the next two
 * @param watcher the subshell that runs {@code watch.sh}
 * @param sandbox bubblewrap's process outside the sandbox
 * @param init process 1 of the sandbox
 */
public record Supervisor(ProcessId shell, ProcessId watcher, ProcessId sandbox, ProcessId init) {
  /** The variable that gives the shell the attempt's folder. */
  public static final String FOLDER = "MYCELIUM_ATTEMPT_FOLDER";

  /** The most processes that it runs besides the sandbox. */
  public static final int MAX_PROCESSES = 16;

  /** Whether this machine has what the scripts need. */
  public static final boolean IS_AVAILABLE =
      Files.exists(Path.of("/proc/thread-self/children"))
          && Uptime.now() > 0
          && Stream.of("cat", "dd", "df", "du", "rm", "sleep", "tail")
              .allMatch(
                  name ->
                      Files.isExecutable(Path.of("/usr/bin", name))
                          || Files.isExecutable(Path.of("/bin", name)));

  /**
   * The shell's script, around the commands that become the sandbox.
   *
   * <p>The watcher waits for a second line from the JVM, so a short program costs only two forks.
   * Until then SIGUSR1 ends it, and the output stays in the JVM's pipes. The command is in the
   * foreground, since it would ignore SIGINT in the background.
   */
  public static String around(String commands) {
    return """
      folder=$%1$s; unset %1$s
      exec 5>&1 6>&2 7</proc/self/fd/1 8</proc/self/fd/2 9<&0; exec >/dev/null 2>&1
      { exec 5>&- 6>&-; if read -r go <&9; then . "$folder/watch.sh"; else kill -s KILL $$; fi; } &
      exec 7<&- 8<&- 9<&-
      (exec >&5 2>&6 5>&- 6>&-; %2$s)
      status=$?; exec 5>&- 6>&-
      [ ! -e "$folder/exit" ] || echo $status 1<>"$folder/exit"
      kill -s USR1 $!; wait; exit $status"""
        .formatted(FOLDER, commands);
  }

  /**
   * Empty until the sandbox has its own session. A stopped process in the node's process group
   * could make the kernel send SIGHUP to that whole group.
   */
  public static Optional<Supervisor> of(ProcessId shell) {
    List<ProcessId> children = shell.children();
    return children.size() < 2
        ? Optional.empty()
        : children.get(1).children().stream()
            .filter(ProcessId::leadsSession)
            .findFirst()
            .map(init -> new Supervisor(shell, children.get(0), children.get(1), init));
  }

  /** Whether the sandbox exists, although nothing would pause it. */
  public boolean isBroken() {
    return !(watcher.lives() && shell.lives()) && init.lives();
  }

  /** The watcher's script with these variables. */
  String watchScript(Map<String, Object> variables) throws IOException {
    Map<String, Object> all = new TreeMap<>(variables);
    all.put("SUPERVISOR", shell);
    all.put("INIT", init);
    StringBuilder text = new StringBuilder();
    all.forEach(
        (name, value) -> text.append(name + "='" + value.toString().replace("'", "'\\''") + "'\n"));
    try (InputStream script =
        Objects.requireNonNull(Supervisor.class.getResourceAsStream("watch.sh"))) {
      return text + new String(script.readAllBytes(), UTF_8);
    }
  }
}
