package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@code ./mycelium test} selects, notes and reports tests, with a script as Maven. */
final class TestScriptTest {
  @TempDir private Path temp;

  @SuppressWarnings("NullAway.Init")
  private FakeCheckout checkout;

  @BeforeEach
  void create() throws Exception {
    checkout = new FakeCheckout(temp);
    maven("");
  }

  @Test
  void suite_thatLacksAProgramOrDoesNotExist_failsBeforeMaven() throws Exception {
    Files.writeString(
        checkout.home().resolve("scripts/suites"),
        "plain | | Needs nothing\nweb | no-such-program=its-package | Needs a server\n");

    assertThat(checkout.done("test", "--suite", "Plain")).contains("maven ", "-Dtest.tags=plain");
    assertThat(checkout.done("test", "--list")).contains("Needs a server", "needs: its-package");
    assertThat(checkout.refused("test", "--all"))
        .contains("suite web needs no-such-program: apt-get install its-package")
        .doesNotContain("maven ");
    assertThat(checkout.refused("test", "--suite", "wbe")).contains("no suite 'wbe'", "plain web");
    assertThat(checkout.refused("test", "-Dtest=NoSuchTest"))
        .contains("no test matches 'NoSuchTest'");
  }

  @Test
  void tier_standsForItsSuites_andIsListedWithItsMinutes() throws Exception {
    write("scripts/suites", "a | | One\nb | | Another\nc | | A third\n");
    write("scripts/tiers", "daily | 12 | Everyday work | a c\n");

    assertThat(checkout.done("test", "--tier", "daily")).contains("-Dtest.tags=a|c ");
    assertThat(checkout.done("test", "--suite", "b,daily")).contains("-Dtest.tags=b|a|c ");
    assertThat(checkout.done("test", "--list"))
        .containsPattern("daily +12 min +Everyday work\n +a, c");
    assertThat(checkout.refused("test", "--tier", "dayly")).contains("'dayly'", "tiers are daily");
  }

  @Test
  void everySuite_isInOneTier() throws IOException {
    assertThat(column("tiers", 3)).containsExactlyInAnyOrderElementsOf(column("suites", 0));
    assertThat(column("tiers", 0)).doesNotContainAnyElementsOf(column("suites", 0));
  }

  private static List<String> column(String table, int index) throws IOException {
    return Files.readAllLines(Rooms.ROOT.resolve("scripts").resolve(table)).stream()
        .filter(line -> !line.startsWith("#"))
        .flatMap(line -> Stream.of(line.split("\\|", -1)[index].strip().split(" ", -1)))
        .toList();
  }

  @Test
  void coverage_givesMavenTheAgents_andIsReportedAfterAFailureToo() throws Exception {
    FakeCheckout.script(checkout.home().resolve("scripts/coverage"), "echo \"coverage $1\"");
    maven("echo \"$MYCELIUM_AGENTS\"; exit 1");

    assertThat(checkout.refused("test", "--coverage"))
        .containsSubsequence("coverage prepare", "build/coverage/agents", "coverage report");
    assertThat(checkout.refused("test", "--all", "--coverage")).contains("use --tier or --suite");
  }

  @Test
  void suites_inOneRun_haveATimeLimitEach_unlessTheUserSetsOne() throws Exception {
    Files.writeString(checkout.home().resolve("scripts/suites"), "a | | One\nb | | Another\n");

    assertThat(checkout.done("test", "--suite", "a,b")).contains("-Dtest.fork.seconds=5400");
    assertThat(checkout.done("test", "--suite", "a,b", "-Dtest.fork.seconds=60"))
        .containsOnlyOnce("-Dtest.fork.seconds=")
        .contains("-Dtest.fork.seconds=60");
  }

  @Test
  void onlyQuickTests_runTwoModulesAtOnce_unlessTheUserSetsTheNumber() throws Exception {
    write("scripts/suites", "a | | One\n");

    assertThat(checkout.done("test")).contains(" -T2");
    assertThat(checkout.done("test", "-T1")).contains(" -T1").doesNotContain(" -T2");
    assertThat(checkout.done("test", "--suite", "a")).doesNotContain(" -T2");
  }

  @Test
  void soak_getsTwoHoursAndAStartupCache_withoutOptions() throws Exception {
    write("scripts/suites", "soak | | Many faults\n");

    assertThat(checkout.done("test", "--suite", "soak"))
        .contains("-Dtest.fork.seconds=7200", "-Dtest.startup.cache=wait");
  }

  @Test
  @Tag("slow")
  void all_goesOnAfterAFailure_andContinueRunsOnlyTheRest() throws Exception {
    write("scripts/suites", "a | | One\nab | | Another\n");
    String first = commit();
    maven("case \"$*\" in *'tags=a '*) exit 1; esac");
    assertThat(checkout.refused("test", "--all"))
        .containsPattern("quick +passed +%1$s .*\na +FAILED +%1$s .*\nab +passed".formatted(first));

    write("mended", "");
    String second = commit();
    maven("");
    assertThat(checkout.done("test", "--all", "--continue"))
        .containsOnlyOnce("maven ")
        .containsPattern("a +passed +%s .*\nab +passed +%s ".formatted(second, first));
    assertThat(checkout.done("test", "--all")).doesNotContain(first);
  }

  @Test
  void options_thatContradictEachOther_areRefused() throws Exception {
    for (String part : List.of("-Dtest=A", "-DskipTests", "--changed", "-pl")) {
      assertThat(checkout.refused("test", "--all", part)).contains("--all runs every test");
    }
    assertThat(checkout.refused("test", "--continue")).contains("--all --continue");
    assertThat(checkout.refused("test", "--changed", "-Dtest=A")).contains("leave one out");
    assertThat(checkout.refused("test", "--changed")).contains("needs Git");
  }

  @Test
  @Tag("slow")
  void changed_testsTheModulesThatDiffer_andThoseThatDependOnThem() throws Exception {
    write("pom.xml", "");
    module("base", "");
    module("parts/middle", "base");
    module("other", "base");
    module("top", "middle");
    module("node-app", "top");
    String first = commit();
    assertThat(checkout.done("test", "--changed"))
        .contains("nothing differs from HEAD")
        .doesNotContain("maven ");

    write("parts/middle/src/main/java/a new file é.java", "");
    String selection =
        "-pl parts/middle,top,node-app -am -Dtest=middle/*Test,node-app/*Test,top/*Test ";
    assertThat(checkout.done("test", "--changed")).contains(selection, "-Dtest.tags=none()");
    commit();
    assertThat(checkout.done("test", "--changed", first)).contains(selection);

    write("docs/page.md", "");
    assertThat(checkout.done("test", "--changed")).contains("testing node-app\n");
    write(".mvn/jvm.config", "");
    assertThat(checkout.done("test", "--changed")).contains("testing base parts/middle other top");
    assertThat(checkout.refused("test", "--changed", "mian")).contains("no commit 'mian'");
  }

  @Test
  void jars_ofOtherPoms_areDeletedBeforeMavenRuns() throws Exception {
    checkout.done("test");
    assertThat(checkout.lib()).doesNotExist();

    write("node-app/target/mycelium/lib/node-app-2.jar", "");
    checkout.done("test");
    assertThat(checkout.lib()).isNotEmptyDirectory();
  }

  @Test
  void run_thatFails_stillEndsWithItsClassesOverFiveSeconds() throws Exception {
    String report = "Tests run: 1, Failures: 0, Time elapsed: %s s -- in io.mycelium.%s";
    write("a/target/surefire-reports/Old.txt", report.formatted("9.0", "OfAnEarlierRun"));
    write("reports/Quick.txt", report.formatted("4.9", "Quick"));
    write("reports/Slow.txt", report.formatted("5.1", "Slow"));
    maven("sleep 0.1; cp reports/* a/target/surefire-reports; exit 1");

    assertThat(checkout.refused("test")).endsWith("over 5 s:\n   5.1 s  Slow\n");
  }

  private void maven(String commands) throws IOException {
    FakeCheckout.script(temp.resolve("tools/mvn"), "echo \"maven $*\"\n" + commands);
  }

  private void module(String folder, String dependency) throws IOException {
    write(
        "pom.xml",
        Files.readString(checkout.home().resolve("pom.xml"))
            + "<module>%s</module>\n".formatted(folder));
    write(folder + "/pom.xml", "<artifactId>%s</artifactId>".formatted(dependency));
    write("%s/src/test/java/%s/ATest.java".formatted(folder, Path.of(folder).getFileName()), "");
  }

  private void write(String path, String content) throws IOException {
    Path file = checkout.home().resolve(path);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, content);
  }

  /** Commits all files, and returns the commit. */
  private String commit() throws Exception {
    Files.deleteIfExists(temp.resolve("tools/git"));
    Files.createSymbolicLink(temp.resolve("tools/git"), BareShell.find("git"));
    write(".gitignore", "build\ntarget\n");
    FakeCheckout.script(
        temp.resolve("commit"),
        "cd \"$1\" && git -c init.defaultBranch=main init -q && git add -A"
            + " && git -c user.name=a -c user.email=a@example.org commit -qm a && scripts/commit");
    return checkout.through(temp.resolve("commit")).strip();
  }
}
