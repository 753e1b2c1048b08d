package io.mycelium.testbed.authoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.support.Guide;
import io.mycelium.testbed.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page of {@code examples/java-project}, run from the archives, outside of the checkout and
 * with an empty local Maven repository.
 */
@Tag("java-project")
final class JavaProjectEndToEnd {
  private static final Path HOME = Path.of(System.getProperty("mycelium.home")).toAbsolutePath();

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void page_doesWhatItSays(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path work) throws Exception {
    Path programs = Files.createDirectory(work.resolve("programs"));
    Shell shell = new Shell(Files.createDirectory(work.resolve("author")), programs, work);
    done(
        shell,
        "MYCELIUM_SKIP_BUILD=1 '%1$s/mycelium' package; ln -s '%1$s'/build/*.tar.gz ."
            .formatted(HOME));
    standInForCentral(shell, work);
    Path settings = Files.writeString(work.resolve("settings.xml"), settings(work));
    Shell.program(
        programs.resolve("mvn"),
        "exec %s -B -ntp -Dstyle.color=never -s '%s' \"$@\""
            .formatted(Shell.onPath("mvn"), settings));
    Shell.program(programs.resolve("java"), "exec \"$JAVA_HOME/bin/java\" \"$@\"");
    String page = Files.readString(HOME.resolve("examples/java-project/README.md"));

    try {
      Guide.run(
          Files.writeString(work.resolve("page.md"), page.replace("8080", "" + SparePorts.next())),
          shell);
    } finally {
      TestProcesses.of(work).forEach(ProcessHandle::destroyForcibly);
    }

    Path group =
        work.resolve("author/mycelium-%s/repository/io/mycelium".formatted(ProgramVersion.CURRENT));
    for (String module : List.of("component-api", "component-kit", "multi-jvm-tests")) {
      assertDocumented(group.resolve(module).resolve(Component.API_VERSION.toString()));
    }
    for (String module : List.of("component-host", "fleet-api")) {
      assertDocumented(group.resolve(module).resolve(ProgramVersion.CURRENT.toString()));
    }
  }

  /**
   * Makes a folder with the third-party jars that the user's repository has or, as in any build,
   * fetches. The folder has no artifact of Mycelium.
   */
  private static void standInForCentral(Shell shell, Path work) throws Exception {
    AuthorRepository.create(work.resolve("central"), HOME);
    done(
        shell,
        """
        cp -R '%s/examples/java-project' "$WORK/copy"
        mvn -B -q -f "$WORK/copy" -Dmaven.repo.local="$WORK/central" -Dmycelium.home="$WORK" -DskipITs verify
        rm -r "$WORK/central/io/mycelium"
        """
            .formatted(HOME));
  }

  private static String settings(Path work) {
    return """
      <settings>
        <localRepository>%1$s/local</localRepository>
        <mirrors><mirror><id>cache</id><mirrorOf>*,!mycelium</mirrorOf><url>file://%1$s/central</url></mirror></mirrors>
      </settings>
      """
        .formatted(work);
  }

  private static void assertDocumented(Path version) {
    assertThat(version)
        .isDirectoryContaining("glob:**-sources.jar")
        .isDirectoryContaining("glob:**-javadoc.jar");
  }

  private static void done(Shell shell, String commands) throws Exception {
    Shell.Ended ended = shell.run(commands);
    assertThat(ended.code()).as(ended.output()).isZero();
  }
}
