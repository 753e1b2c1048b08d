package io.mycelium.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs commands with a home folder of their own and basic tools only: no Java and no Maven. */
final class BareShell {
  private static final String TOOLS =
      """
      awk bash cat chmod cksum cp cut dirname find flock grep gzip head ln ls md5sum mkdir mktemp mv
      nice nohup paste readlink rm sed setsid sh sha1sum sleep sort tail tar tee touch tr wc xargs
      """;

  private final Path temp;
  private final Map<String, String> environment = new HashMap<>();

  BareShell(Path temp) throws IOException {
    this.temp = temp;
    Path tools = Files.createDirectory(temp.resolve("tools"));
    for (String tool : TOOLS.strip().split("\\s+", -1)) {
      Files.createSymbolicLink(tools.resolve(tool), find(tool));
    }
    environment.put("PATH", tools.toString());
    environment.put("TMPDIR", temp.toString());
    environment.put("HOME", Files.createDirectory(temp.resolve("home")).toString());
  }

  /** Where a program is on the PATH of the tests. */
  static Path find(String program) {
    return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, program).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() -> new AssertionError(program + " is not on PATH"));
  }

  /** All variables that the commands get. */
  Map<String, String> environment() {
    return environment;
  }

  Process start(List<String> command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(temp.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return builder.start();
  }

  /** Runs a command that must succeed; returns its output. */
  String done(List<String> command) throws IOException, InterruptedException {
    return run(0, command);
  }

  /** Runs a command that must end with 1; returns its output. */
  String refused(List<String> command) throws IOException, InterruptedException {
    return run(1, command);
  }

  private String run(int code, List<String> command) throws IOException, InterruptedException {
    Process process = start(command);
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s: %s", command, output).isEqualTo(code);
    return output;
  }
}
