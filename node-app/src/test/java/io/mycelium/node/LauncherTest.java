package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.FileTree;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of a checkout: the JDK, its own commands, and the jars that a process runs from. */
final class LauncherTest {
  private static final String NODE_JAR = " -cp (.*node-app-1\\.jar)";

  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private FakeCheckout checkout;

  @BeforeEach
  void create() throws Exception {
    checkout = new FakeCheckout(temp);
  }

  @Test
  void launcher_withoutJdk25_saysWhatToInstall() throws Exception {
    FileTree.delete(temp.resolve("jdks/jdk-25"));

    assertThat(checkout.refused("doctor")).contains("no JDK 25 found").contains("JAVA_HOME");
  }

  @Test
  void launcher_withAJdk25AmongOthers_usesIt_andWithoutMavenSaysWhatToInstall() throws Exception {
    assertThat(checkout.done("doctor")).contains("this is 25").contains("doctor");
    assertThat(checkout.refused("test")).contains("no Maven found");
  }

  @Test
  void launcher_withHomebrew_usesItsJdk() throws Exception {
    Path keg =
        Files.createDirectories(temp.resolve("brew/opt/openjdk@25/libexec/openjdk.jdk/Contents"));
    Files.move(temp.resolve("jdks/jdk-25"), keg.resolve("Home"));
    checkout.environment().remove("MYCELIUM_JDK_FOLDERS");
    checkout.environment().put("HOMEBREW_PREFIX", temp.resolve("brew").toString());

    assertThat(checkout.done("doctor")).contains("this is 25");
  }

  @Test
  void heap_asAShare_replacesTheFixedSize_andIsRefusedOutOfRange() throws Exception {
    checkout.environment().put("MYCELIUM_HEAP", "50%");
    assertThat(checkout.done("doctor"))
        .contains(" -XX:MaxRAMPercentage=50 ")
        .doesNotContain("-Xmx");

    checkout.environment().put("MYCELIUM_HEAP", "91%");
    assertThat(checkout.refused("doctor")).contains("'91%'", "10% to 90%");
  }

  @Test
  void test_withArguments_runsTheTestScriptOnTheJdk() throws Exception {
    FakeCheckout.script(temp.resolve("tools/mvn"), "exit 9");
    FakeCheckout.script(checkout.home().resolve("scripts/test"), "echo \"$JAVA_HOME|$1|$2\"");

    assertThat(checkout.done("test", "--suite", "a b"))
        .isEqualTo(temp.resolve("jdks/jdk-25") + "|--suite|a b\n");
  }

  @Test
  void help_inACheckout_namesItsOwnCommands() throws Exception {
    assertThat(checkout.done("--help"))
        .containsSubsequence("--help", "  test ", "  lint ", "  mutate ", "  package ");
  }

  @Test
  void lint_thatLacksAProgramOrDoesNotExist_saysWhatToDo() throws Exception {
    FakeCheckout.script(
        temp.resolve("tools/mvn"), "echo linter.jar >build/linters; echo 'Maven home: /maven'");

    assertThat(checkout.refused("lint")).contains("apt-get install shellcheck", "lint java");
    assertThat(checkout.refused("lint", "python")).contains("ruff or mypy is missing");
    assertThat(checkout.refused("lint", "jav")).contains("no linter 'jav'");
    assertThat(checkout.done("lint", "java")).contains("-Plint", "-cp /maven/boot/*:linter.jar");
  }

  @Test
  void mutate_ofAnUnknownPackageOrAMovedClass_saysWhatToDo() throws Exception {
    FakeCheckout.script(temp.resolve("tools/mvn"), "exit 9");

    assertThat(checkout.refused("mutate", "tasks")).contains("'tasks'", "packages are task ");
    assertThat(checkout.refused("mutate", "token")).contains("mutation-targets", "TokenDecisions");
  }

  @Test
  void build_whileAProcessRuns_leavesItsJarsUntilItHasEnded() throws Exception {
    Process running = checkout.stay();
    Path jar;
    try {
      jar = FakeCheckout.pathIn(running.inputReader().readLine(), NODE_JAR);
      assertThat(jarAfterBuilding("second")).hasContent("second");
      assertThat(jarAfterBuilding("third")).hasContent("third");
      assertThat(jar).hasContent("first");
    } finally {
      running.getOutputStream().close();
      running.waitFor();
    }

    assertThat(jarAfterBuilding("fourth")).hasContent("fourth");
    assertThat(jar).doesNotExist();
  }

  @Test
  void build_ofTheSameJars_keepsTheirPath() throws Exception {
    assertThat(jarAfterBuilding("first")).isEqualTo(jarAfterBuilding("first"));
  }

  @Test
  void build_thatFails_showsTheError_andLeavesTheLastJars() throws Exception {
    Path jar = jarAfterBuilding("first");
    FakeCheckout.script(temp.resolve("tools/mvn"), "echo '[ERROR] no such symbol'; exit 1");
    checkout.environment().remove("MYCELIUM_SKIP_BUILD");

    assertThat(checkout.refused("down")).contains("no such symbol", "build/build.log");
    checkout.environment().put("MYCELIUM_SKIP_BUILD", "1");
    assertThat(FakeCheckout.pathIn(checkout.done("down"), NODE_JAR)).isEqualTo(jar);
  }

  @Test
  void launcher_withoutJarsAndWithoutABuild_saysHowToBuild() throws Exception {
    FileTree.delete(checkout.lib());

    assertThat(checkout.refused("doctor")).contains("no jars", "MYCELIUM_SKIP_BUILD");
  }

  @Test
  void launcher_inAPathWithAColon_saysToMoveIt() throws Exception {
    checkout.moveTo(temp.resolve("a:b"));

    assertThat(checkout.refused("doctor")).contains("can't contain ':'", "a:b");
  }

  @Test
  void benchmarkJars_areAtTheEndOfTheClassPathOfBenchOnly() throws Exception {
    Path jars = Files.createDirectories(checkout.home().resolve("benchmarks/target/lib"));
    Files.writeString(jars.resolve("benchmarks-1.jar"), "benchmarks");

    assertThat(checkout.done("bench")).containsPattern("node-app-1.jar:[^:]*benchmarks-1.jar ");
    assertThat(checkout.done("doctor")).doesNotContain("benchmarks-1.jar");
  }

  @Test
  void package_withJarsOverTheLimit_failsAndNamesBothSizes() throws Exception {
    try (var jar = new RandomAccessFile(checkout.lib().resolve("large.jar").toFile(), "rw")) {
      jar.setLength(101_000_000);
    }

    assertThat(checkout.refused("package")).contains("101.0 MB", "the limit is 100.0 MB");
  }

  @Test
  void package_forAPlatform_refusesAJdkThatCanNotBeLinkedForIt(@TempDir Path jdk) throws Exception {
    Files.writeString(
        jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\nOS_ARCH=\"x86_64\"\nOS_NAME=\"Linux\"\n");

    assertThat(checkout.refused("package", "--platform=linux-aarch64", "--jdk=" + jdk))
        .contains("is a JDK 25 for linux-x86_64; name a JDK 25 for linux-aarch64");
    assertThat(checkout.refused("package", "--platform", "linux-x86_64", "--jdk", jdk.toString()))
        .contains("has no jmods/java.base.jmod");
    assertThat(checkout.refused("package", "--platform=linux-aarch64")).contains("give both");
  }

  private Path jarAfterBuilding(String content) throws Exception {
    checkout.build(content);
    return FakeCheckout.pathIn(checkout.done("doctor"), NODE_JAR);
  }
}
