package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds what a tool can check of the house style over the sources of all modules. */
class TidyTest {
  private static final Path ROOT = Rooms.ROOT;
  private static final int MAX_FILE_LINES = 500;

  /** A method of a test, as documents name one. */
  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+(?:Test|EndToEnd))\\.(\\w+)`");

  /** The sources that still sleep on a latch or by parking; the list only shrinks. */
  private static final Pattern STILL_SLEEPING =
      Pattern.compile(
          "/(ActorFleetCommands|JournalEventFeed|PreheatOrders|HeapWalkMain|RoleClient|Shell|GetCommand"
              + "|WaitCommand|KeysCommand|Preheat|TemporaryFleet)\\.java");

  private static final String JDK_LOGGING = "(?<!\")java\\.util\\.logging";

  /** They receive the records of the JDK's loggers, or test that. */
  private static final List<String> HEARS_THE_JDK =
      List.of("ExitWitness.java", "JdkLogBridge.java", "LibrariesInEachTierTest.java");

  private static final Map<String, String> BANNED =
      Map.of(
          "System\\.currentTimeMillis\\(",
          "take a clock",
          "Instant\\.now\\(\\)",
          "take an InstantSource",
          "new Random\\(",
          "take a RandomGenerator with a printed seed",
          "Thread\\.sleep\\(|TimeUnit\\.\\w+\\.sleep\\(",
          "wait for an event",
          // In quotes it is a name, which the lint of components has.
          JDK_LOGGING,
          "use SLF4J",
          "\\b(TODO|FIXME|XXX)\\b",
          "open an issue",
          "@Disabled|@Enabled|\\bAssumptions\\b",
          "no test is skipped: mend it, or tag it for a suite that checks what it needs");

  @Test
  void sources_importOnlyWhatTheirModuleMayUse() {
    List<String> wrong = new ArrayList<>();
    Rooms rooms = new Rooms();
    for (String module : rooms.modules()) {
      Pattern foreign =
          Pattern.compile(
              "^import (?:static )?io\\.mycelium\\.(?!(?:%s)\\.).*$"
                  .formatted(String.join("|", rooms.packagesFor(module))));
      for (Path file : sources(module, "src/main/java")) {
        lines(file)
            .filter(line -> foreign.matcher(line).matches())
            .forEach(line -> wrong.add(ROOT.relativize(file) + ": " + line));
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void decisions_knowNoActorsAndNoClock() {
    List<String> wrong = new ArrayList<>();
    for (Path file : sources("actors", "src/main/java")) {
      if (file.getFileName().toString().matches(".*(State|Event|Decisions|Placement)\\.java")) {
        lines(file)
            .filter(line -> line.matches("import (static )?org\\.apache\\.pekko\\..*"))
            .forEach(line -> wrong.add(ROOT.relativize(file) + ": " + line));
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void sources_callNothingThatIsBanned() {
    List<String> wrong = new ArrayList<>();
    for (Path file : allSources()) {
      if (file.endsWith("TidyTest.java")
          || file.endsWith("support/Deadline.java")
          || file.endsWith("distribution/Deadline.java")
          || file.endsWith("fleet/client/Polling.java")) {
        continue;
      }
      List<String> lines = lines(file).toList();
      BANNED.forEach(
          (pattern, instead) -> {
            Matcher matcher = Pattern.compile(pattern).matcher(String.join("\n", lines));
            boolean hears =
                pattern.equals(JDK_LOGGING) && HEARS_THE_JDK.stream().anyMatch(file::endsWith);
            if (!hears && matcher.find()) {
              wrong.add(ROOT.relativize(file) + ": " + matcher.group() + ", " + instead);
            }
          });
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void mainSources_doNotSleepByOtherMeans() {
    Pattern sleep =
        Pattern.compile("parkNanos\\(|new CountDownLatch\\(1\\)\\.await\\(\\w|\\bnever\\.await\\(");
    assertThat(shippedSourcesWith(sleep))
        .as("use Deadline.pause, or Polling.pause in a command")
        .allMatch(file -> STILL_SLEEPING.matcher(file).find());
  }

  @Test
  void backoff_isImplementedOnceInTheCore() {
    assertThat(shippedSourcesWith(Pattern.compile("multipliedBy\\(1L <<|toNanos\\(\\) <<")))
        .as("use Backoff")
        .allMatch(
            file ->
                file.startsWith("components/")
                    || file.matches(".*/(TaskDecisions|Neighbours).java"));
  }

  private static List<String> shippedSourcesWith(Pattern pattern) {
    return allSources().stream()
        .filter(
            file ->
                file.toString().contains("/src/main/")
                    && !file.startsWith(ROOT.resolve("benchmarks"))
                    && !file.startsWith(ROOT.resolve("simulation")))
        .filter(file -> lines(file).anyMatch(pattern.asPredicate()))
        .map(file -> ROOT.relativize(file).toString())
        .toList();
  }

  // Components can't see the core, so they have a class of their own.
  @Test
  void atomicReplacement_isImplementedOnce() {
    assertThat(allSources())
        .filteredOn(file -> file.toString().contains("/src/main/"))
        .filteredOn(file -> lines(file).anyMatch(line -> line.contains("ATOMIC_MOVE")))
        .extracting(file -> file.getFileName().toString())
        .containsExactly("AtomicFile.java", "AtomicFile.java");
  }

  @Test
  void sources_areShortEnoughToRead() {
    assertThat(allSources().stream().filter(file -> lines(file).count() > MAX_FILE_LINES).toList())
        .isEmpty();
  }

  @Test
  void tags_areExactlyTheListedSuites() {
    Pattern tag = Pattern.compile("@Tag\\(\"([\\w-]+)\"\\)");
    Stream<String> used =
        allSources().stream()
            .flatMap(TidyTest::lines)
            .flatMap(line -> tag.matcher(line).results())
            .map(found -> found.group(1));

    // The fuzzers are no JUnit tests.
    assertThat(Stream.concat(used, Stream.of("fuzz")).distinct())
        .containsExactlyInAnyOrderElementsOf(
            lines(ROOT.resolve("scripts/suites"))
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList());
  }

  @Test
  void flags_ofTheTests_areThoseOfTheShippedProgram() throws IOException {
    String shipped =
        between(Files.readString(ROOT.resolve("launcher/libexec/launch.sh")), "\nflags=(", ")\n");
    String tested =
        between(Files.readString(ROOT.resolve("pom.xml")), "<test.jvm.flags>", "</test.jvm.flags>");

    // What the JVM says about itself goes where a verb's answer does not; tests have no such place.
    assertThat(List.of(tested.strip().split("\\s+")))
        .containsExactlyElementsOf(
            Stream.of(shipped.replace("'", "").strip().split("\\s+"))
                .filter(flag -> !flag.startsWith("-Xlog:"))
                .toList());
  }

  private static String between(String text, String start, String end) {
    int from = text.indexOf(start) + start.length();
    return text.substring(from, text.indexOf(end, from));
  }

  @Test
  void packages_ofMainSources_areNullMarked() {
    List<String> wrong = new ArrayList<>();
    for (Path file : allSources()) {
      Path folder = file.resolveSibling("");
      if (folder.toString().contains("src/main/java")
          && !file.endsWith("module-info.java")
          && !Files.exists(folder.resolve("package-info.java"))) {
        wrong.add(ROOT.relativize(folder).toString());
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void documents_nameOnlyTestsThatExist() {
    Map<String, String> tests = new HashMap<>();
    allSources().stream()
        .filter(file -> file.toString().contains("/src/test/"))
        .forEach(
            file ->
                tests.put(
                    file.getFileName().toString().replace(".java", ""),
                    String.join("\n", lines(file).toList())));
    List<String> missing = new ArrayList<>();
    documents()
        .forEach(
            document ->
                NAMED_TEST
                    .matcher(String.join("\n", lines(document).toList()))
                    .results()
                    .filter(
                        named ->
                            !tests
                                .getOrDefault(named.group(1), "")
                                .contains("void " + named.group(2) + "("))
                    .forEach(
                        named -> missing.add(ROOT.relativize(document) + ": " + named.group())));
    assertThat(missing).isEmpty();
  }

  private static List<Path> documents() {
    return Stream.concat(
            Stream.of(
                    "README.md",
                    "CHANGELOG.md",
                    "examples/README.md",
                    "multi-jvm-tests/GUARANTEES.md")
                .map(ROOT::resolve),
            Stream.of("benchmarks", "components", "docker", "docs")
                .flatMap(folder -> files(ROOT.resolve(folder), ".md").stream()))
        .filter(file -> !ROOT.relativize(file).toString().contains("/target/"))
        .toList();
  }

  private static List<Path> allSources() {
    return sources("", "").stream().filter(file -> !file.toString().contains("/target/")).toList();
  }

  private static List<Path> sources(String module, String below) {
    Path folder = ROOT.resolve(module).resolve(below);
    return Files.isDirectory(folder) ? files(folder, ".java") : List.of();
  }

  private static List<Path> files(Path folder, String ending) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Stream<String> lines(Path file) {
    try {
      return Files.readAllLines(file).stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
