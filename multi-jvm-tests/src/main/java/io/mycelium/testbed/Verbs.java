package io.mycelium.testbed;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The command line of the packaged program. Each command is a process of its own, unless the class
 * path has a {@link ToolProvider} named {@code mycelium}, which then runs the short ones faster.
 */
public final class Verbs {

  /** A command that waits for a new start-up cache takes minutes longer. */
  private static final Duration LIMIT =
      Duration.ofMinutes("wait".equals(System.getenv("MYCELIUM_STARTUP_CACHE")) ? 10 : 3);

  private static final Set<String> WITHOUT_FLEET = Set.of("keys", "bundle", "init");
  private static final Optional<ToolProvider> IN_PROCESS = ToolProvider.findFirst("mycelium");

  private final Path home;
  private final Path work;
  private final Path data;
  private final Map<String, String> environment;
  private final @Nullable Host host;

  /**
   * The result of a finished command.
   *
   * @param code its exit code
   * @param output all that it printed
   */
  public record Ended(int code, String output) {}

  Verbs(Path home, Path work, Path data) {
    this(home, work, data, Map.of(), null);
  }

  /** On a host, where commands use the default fleet directory or the context of a login. */
  Verbs(Path home, Path work, Host host) {
    this(home, work, host.directory().resolve(HostNode.DATA), Map.of(), host);
  }

  private Verbs(
      Path home, Path work, Path data, Map<String, String> environment, @Nullable Host host) {
    this.host = host;
    this.home = home;
    this.work = work;
    this.data = data;
    this.environment = environment;
  }

  /** A copy that authenticates with this API token. */
  public Verbs withToken(String token) {
    return new Verbs(home, work, data, Map.of("MYCELIUM_TOKEN", token), host);
  }

  /** Runs a command to its end. */
  public Ended run(String... verb) {
    // A fleet inherits the flags and class path of "up", and an installation has its own version.
    boolean needsProcess =
        verb[0].equals("up")
            || verb[0].equals("restart")
            || !environment.isEmpty()
            || launcher().endsWith("bin/mycelium");
    return IN_PROCESS
        .filter(tool -> !needsProcess && host == null)
        .map(tool -> runWith(tool, verb))
        .orElseGet(() -> runAsProcess(verb));
  }

  private Ended runWith(ToolProvider tool, String... verb) {
    StringWriter output = new StringWriter();
    PrintWriter both = new PrintWriter(output, true);
    int code = tool.run(both, both, arguments(verb).toArray(String[]::new));
    return new Ended(code, output.toString());
  }

  private Ended runAsProcess(String... verb) {
    try {
      Path output = Files.createTempFile(work, "output", ".txt");
      Process process = start(output, verb);
      if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new FleetException(
            "'%s' has not ended within %s: %s"
                .formatted(String.join(" ", verb), LIMIT, Files.readString(output)));
      }
      return new Ended(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw Processes.interrupted(e);
    }
  }

  /** Starts a long-running command, whose output goes to the file. */
  public Process start(Path output, String... verb) throws IOException {
    return builder(Map.of(), verb).redirectOutput(output.toFile()).start();
  }

  /** Prepares a command with additional environment variables. */
  ProcessBuilder builder(Map<String, String> variables, String... verb) {
    List<String> command = new ArrayList<>(List.of(launcher().toString()));
    command.addAll(arguments(verb));
    ProcessBuilder builder =
        host == null ? new ProcessBuilder(command) : host.command(command.toArray(String[]::new));
    builder.environment().putAll(environment);
    builder.environment().putAll(variables);
    builder.environment().put("MYCELIUM_SKIP_BUILD", "1");
    return builder.redirectErrorStream(true);
  }

  private List<String> arguments(String... verb) {
    List<String> arguments = new ArrayList<>(List.of(verb));
    if (host == null && !WITHOUT_FLEET.contains(verb[0])) {
      arguments.addAll(List.of("--data", data.toString()));
    }
    return arguments;
  }

  Path launcher() {
    return launcherIn(home);
  }

  /** The launcher of an installation, or else of a checkout. */
  static Path launcherIn(Path home) {
    Path installed = home.resolve("bin/mycelium");
    return Files.exists(installed) ? installed : home.resolve("mycelium");
  }

  /** Runs a command that must exit with 0; returns its output. */
  public String done(String... verb) {
    return ended(0, verb);
  }

  /** Runs a command that must be refused with exit code 1; returns its output. */
  public String refused(String... verb) {
    return ended(1, verb);
  }

  private String ended(int code, String... verb) {
    Ended ended = run(verb);
    if (ended.code() != code) {
      throw new FleetException(
          "'%s' ended with %d, not with %d: %s"
              .formatted(String.join(" ", verb), ended.code(), code, ended.output()));
    }
    return ended.output();
  }
}
