package io.mycelium.runtime.confinement;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out whether systemd leaves the groups below a unit alone. Only the system's manager marks
 * such a unit's group, and only since version 251, so the manager of any other is asked.
 */
final class Delegation {
  private static final Pattern BELOW_USER_MANAGER = Pattern.compile("/user@(\\d+)\\.service/");
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);

  private Delegation() {}

  /** Throws, with the reason, unless the unit of this group is delegated. Blocks. */
  static void require(ControlGroup unit, String systemctl) throws IOException {
    if (unit.isMarkedAsDelegated()) {
      return;
    }
    String answer = ask(unit, systemctl);
    if (answer.equals("no")) {
      throw new IOException("systemd would undo the limits: its unit needs Delegate=yes");
    }
    if (!answer.equals("yes")) {
      throw new IOException("systemctl does not tell whether its unit has Delegate=yes: " + answer);
    }
  }

  /** The value of the unit's property, or why there is none. */
  private static String ask(ControlGroup unit, String systemctl) {
    List<String> words = new ArrayList<>(List.of(systemctl));
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    Matcher user = BELOW_USER_MANAGER.matcher(unit.path().toString());
    if (user.find()) {
      words.add("--user");
      builder.environment().putIfAbsent("XDG_RUNTIME_DIR", "/run/user/" + user.group(1));
    }
    words.addAll(
        List.of(
            "show", "--property=Delegate", "--value", "--", unit.path().getFileName().toString()));
    try {
      Process process = builder.command(words).start();
      try {
        return process.waitFor(ANSWER_LIMIT)
            ? new String(process.getInputStream().readAllBytes(), UTF_8)
                .strip()
                .replaceFirst("(?s).*\\n", "")
            : "no answer within %d s".formatted(ANSWER_LIMIT.toSeconds());
      } finally {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "the question was interrupted";
    }
  }
}
