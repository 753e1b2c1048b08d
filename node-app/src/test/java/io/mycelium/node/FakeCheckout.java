package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The real launcher and scripts, with text files as jars and a shell script as the JDK. */
final class FakeCheckout {
  /**
   * Prints its arguments, and for {@code stay} waits for the end of its input. A training run is
   * noted in {@code trainings}, waits while {@code hold} exists and fails if {@code broken} does.
   */
  private static final String JAVA =
      """
      temp="${0%/jdks/*}"
      for argument in "$@"; do
        case "$argument" in -Dmycelium.cache-to-make=*)
          echo "nice=$(nice) token=$MYCELIUM_TOKEN" >>"$temp/trainings"
          while [ -e "$temp/hold" ]; do sleep 0.05; done
          file="${argument#*=}"
          [ ! -e "$temp/broken" ] && echo cache | tee "$file" "${file%/*}/warden.aot" >"${file%/*}/command.aot"
          exit
        esac
      done
      echo "this is 25 $*"
      if [ "$argument" = stay ]; then read -r line; fi
      """;

  private final Path temp;
  private final BareShell shell;
  private Path home;

  FakeCheckout(Path temp) throws IOException, InterruptedException {
    this.temp = temp;
    this.home = Files.createDirectory(temp.resolve("a checkout"));
    this.shell = new BareShell(temp);
    List<String> copy = new ArrayList<>(List.of("cp", "-R"));
    for (String part : List.of("mycelium", "launcher", "scripts", "pom.xml")) {
      copy.add(Rooms.ROOT.resolve(part).toString());
    }
    copy.add(home.toString());
    shell.done(copy);
    jdk("jdk-21", "21.0.2", "exit 9");
    jdk("jdk-25", "25.0.1", JAVA);
    environment().put("JAVA_HOME", temp.resolve("jdks/jdk-21").toString());
    environment().put("MYCELIUM_JDK_FOLDERS", temp.resolve("jdks").toString());
    environment().put("MYCELIUM_SKIP_BUILD", "1");
    Files.writeString(Files.createDirectories(lib()).resolve("component-api-1.jar"), "api");
    build("first");
  }

  Path home() {
    return home;
  }

  Path lib() {
    return home.resolve("node-app/target/mycelium/lib");
  }

  Map<String, String> environment() {
    return shell.environment();
  }

  /** Overwrites a jar in place, as Maven does. */
  void build(String content) throws IOException {
    Files.writeString(lib().resolve("node-app-1.jar"), content);
  }

  void moveTo(Path folder) throws IOException {
    home = Files.move(home, folder);
  }

  String done(String... arguments) throws IOException, InterruptedException {
    return shell.done(command(arguments));
  }

  String refused(String... arguments) throws IOException, InterruptedException {
    return shell.refused(command(arguments));
  }

  /** Runs a script, which gets the folder of the checkout. */
  String through(Path script) throws IOException, InterruptedException {
    return shell.done(List.of(script.toString(), home.toString()));
  }

  /** Starts a process that runs until its input is closed. */
  Process stay() throws IOException {
    return start("stay");
  }

  Process start(String... arguments) throws IOException {
    return shell.start(command(arguments));
  }

  /** The first group of a pattern in the arguments that the JVM got. */
  static Path pathIn(String arguments, String pattern) {
    Matcher matcher = Pattern.compile(pattern).matcher(arguments);
    assertThat(matcher.find()).as("%s in %s", pattern, arguments).isTrue();
    return Path.of(matcher.group(1));
  }

  static void script(Path file, String commands) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(List.of(home.resolve("mycelium").toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  private void jdk(String name, String version, String commands) throws IOException {
    Path jdk = temp.resolve("jdks").resolve(name);
    script(jdk.resolve("bin/java"), commands);
    script(jdk.resolve("bin/javac"), commands);
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"%s\"\n".formatted(version));
  }
}
