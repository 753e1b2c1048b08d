package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.event.Feature;
import io.mycelium.api.Version;
import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds what a tool can check of the house style over the sources of all modules. */
class TidyTest {
  private static final Path ROOT = Rooms.ROOT;
  private static final int MAX_FILE_LINES = 500;

  /** An entity's protocol, and the tests of one subject, read better in one piece. */
  private static final int MAX_ENTITY_OR_TEST_LINES = 800;

  private static final int MAX_PACKAGE_FILES = 60;

  private static final Pattern ENTITY =
      Pattern.compile("\\bextends\\s+(Audited|Reconciling)Entity<");

  /** A method of a test, as documents name one. */
  private static final Pattern NAMED_TEST = Pattern.compile("`(\\w+(?:Test|EndToEnd))\\.(\\w+)`");

  /** A wait that only its time limit can end, on an object that no other thread can reach. */
  private static final Pattern LONELY_WAIT =
      Pattern.compile(
          "\\bpark(Nanos|Until)\\(|LockSupport\\.park\\(|currentThread\\(\\)\\s*\\.join\\(\\w"
              + "|new (CountDownLatch|Semaphore|CompletableFuture|Object|\\w+Queue)(<[^>]*>)?\\(\\d*\\)"
              + "\\s*\\.(await|acquire|tryAcquire|get|join|wait|poll|take)\\(");

  /** A variable with a latch, or with a semaphore that has no permit. */
  private static final Pattern SIGNAL =
      Pattern.compile("\\b(\\w++) =\\s+new (?:CountDownLatch\\(|Semaphore\\(0\\))");

  /** A comparison with an exception's message, but for the words of the operating system. */
  private static final Pattern READS_A_MESSAGE =
      Pattern.compile(
          "getMessage\\(\\)\\)*\\s*\\.(contains|startsWith|endsWith|equals|matches)\\("
              + "(?!\"(No space left|CAP_NET_ADMIN)\")");

  /** Marks code for the previous version with the minor release that removes it. */
  private static final Pattern COMPAT = Pattern.compile("COMPAT\\((?:(\\d+\\.\\d+)\\))?.*");

  /** The folders that builds and tools fill. */
  private static final Set<String> GENERATED = Set.of("target", "node_modules", ".git");

  private static final List<Path> FILES = files();
  private static final Map<Path, String> TEXTS = new HashMap<>();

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

  @AfterAll
  static void forgetTexts() {
    TEXTS.clear();
  }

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
      BANNED.forEach(
          (pattern, instead) -> {
            Matcher matcher = Pattern.compile(pattern).matcher(text(file));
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
  void mainSources_decideNothingByTheirOwnMessages() {
    assertThat(allSources())
        .filteredOn(file -> file.toString().contains("/src/main/"))
        .filteredOn(file -> READS_A_MESSAGE.matcher(text(file)).find())
        .as("set a code or a field where the failure arises")
        .isEmpty();
  }

  @Test
  void mainSources_doNotSleepByOtherMeans() {
    assertThat(allSources())
        .filteredOn(file -> file.toString().contains("/src/main/") && sleepsInDisguise(text(file)))
        .as("wait for an event; without one, use Deadline.pause, or Polling.pause in a command")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LockSupport.parkNanos(5);",
        "new CountDownLatch(1).await();",
        "new CompletableFuture<Void>().get(1, SECONDS);",
        "Thread.currentThread().join(100);",
        "var idle = new CountDownLatch(1); idle.await(1, SECONDS); other.countDown();",
        "var none = new Semaphore(0); none.tryAcquire(1, SECONDS);"
      })
  void sleep_inDisguise_isSeen(String source) {
    assertThat(sleepsInDisguise(source)).isTrue();
  }

  /** A latch or semaphore must be released in the file that makes it, under the same name. */
  private static boolean sleepsInDisguise(String source) {
    return LONELY_WAIT.matcher(source).find()
        || SIGNAL.matcher(source).results().anyMatch(it -> !releases(source, it.group(1)));
  }

  private static boolean releases(String source, String signal) {
    return Pattern.compile("\\b" + signal + "(\\.|::)(countDown|release)\\b")
        .matcher(source)
        .find();
  }

  @Test
  void backoff_isImplementedOnceInTheCore() {
    assertThat(shippedSourcesWith(Pattern.compile("multipliedBy\\(1L <<|toNanos\\(\\) <<")))
        .as("use Backoff")
        .allMatch(file -> file.startsWith("components/"));
  }

  @Test
  void firstVersions_areDeclaredOnlyAsFeatures() {
    // The others have the current versions, a new component's first one, the APIs, the layouts,
    // and the versions of old members that may still be recorded.
    Pattern literal =
        Pattern.compile("(?<!(_VERSION|CURRENT) = Version\\.parse\\()\"0\\.\\d+\\.(\\d+)?\"");
    assertThat(shippedSourcesWith(literal))
        .as("add a constant to Feature")
        .filteredOn(file -> !file.startsWith("components/"))
        .map(file -> file.substring(file.lastIndexOf('/') + 1))
        .containsExactlyInAnyOrder(
            "Feature.java", "FleetDirectory.java", "OlderMembers.java", "VersionGate.java");
  }

  @Test
  void features_areNewerThanThePreviousVersion() {
    assertThat(Feature.values())
        .filteredOn(feature -> feature.since().compareTo(ProgramVersion.PREVIOUS) <= 0)
        .as("every node has these; delete them with their checks, but no reader of stored data")
        .isEmpty();
  }

  @Test
  void codeForThePreviousVersion_hasNotExpired() {
    List<String> expired = new ArrayList<>();
    for (String ending : List.of(".java", ".py", ".js", ".sh", ".conf", ".xml")) {
      for (Path file : files(ROOT, ending)) {
        if (!file.endsWith("TidyTest.java")) {
          expiredMarks(text(file), ProgramVersion.CURRENT)
              .forEach(mark -> expired.add(ROOT.relativize(file) + ": " + mark));
        }
      }
    }
    assertThat(expired)
        .as("delete the marked code, but no reader of stored data; a mark is COMPAT(MAJOR.MINOR)")
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "COMPAT(0.6), 0.5.9, 0",
    "COMPAT(0.10), 0.9.0, 0",
    "COMPAT(0.6), 0.6.0-rc1, 1",
    "COMPAT(0.6), 0.6.0, 1",
    "COMPAT(0.6), 1.0.0, 1",
    "COMPAT(0.6.0), 0.5.0, 1",
    "COMPAT(later), 0.5.0, 1"
  })
  void mark_thatHasExpiredOrIsMalformed_isSeen(String mark, String current, int seen) {
    assertThat(expiredMarks("// " + mark + ": a reason.", Version.parse(current))).hasSize(seen);
  }

  /** A malformed mark counts as expired, since it would never expire otherwise. */
  private static List<String> expiredMarks(String source, Version current) {
    Version minor = new Version(current.major(), current.minor(), 0, "");
    return COMPAT
        .matcher(source)
        .results()
        .filter(
            mark ->
                mark.group(1) == null || Version.parse(mark.group(1) + ".0").compareTo(minor) <= 0)
        .map(MatchResult::group)
        .toList();
  }

  @Test
  void idsOfTasks_areParsedInOnePlace() {
    Pattern prefix =
        Pattern.compile("(startsWith|matches|compile)\\(\\s*\"(job|step|service|resident)\\\\*\\.");
    assertThat(shippedSourcesWith(prefix))
        .as("use TaskOrigin")
        .singleElement()
        .asString()
        .endsWith("/OriginParser.java");
  }

  private static List<String> shippedSourcesWith(Pattern pattern) {
    return allSources().stream()
        .filter(
            file ->
                file.toString().contains("/src/main/")
                    && !file.startsWith(ROOT.resolve("benchmarks"))
                    && !file.startsWith(ROOT.resolve("simulation")))
        .filter(file -> pattern.matcher(text(file)).find())
        .map(file -> ROOT.relativize(file).toString())
        .toList();
  }

  // Components can't see the core, so they have a class of their own.
  @Test
  void atomicReplacement_isImplementedOnce() {
    assertThat(allSources())
        .filteredOn(file -> file.toString().contains("/src/main/"))
        .filteredOn(file -> text(file).contains("ATOMIC_MOVE"))
        .extracting(file -> file.getFileName().toString())
        .containsExactly("AtomicFile.java", "AtomicFile.java");
  }

  @Test
  void sources_areShortEnoughToRead() {
    assertThat(allSources().stream().filter(file -> lines(file).count() > maxLines(file)).toList())
        .isEmpty();
  }

  private static int maxLines(Path file) {
    boolean isEntity = ENTITY.matcher(text(file)).find();
    return isEntity || file.toString().contains("/src/test/")
        ? MAX_ENTITY_OR_TEST_LINES
        : MAX_FILE_LINES;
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
  void packages_ofMainSources_areSmallEnoughToSurvey() {
    Map<Path, Integer> sizes = new HashMap<>();
    allSources().stream()
        .filter(file -> file.toString().contains("/src/main/java/"))
        .forEach(file -> sizes.merge(file.resolveSibling(""), 1, Integer::sum));

    assertThat(sizes.entrySet())
        .filteredOn(size -> size.getValue() > MAX_PACKAGE_FILES)
        .as("split a package of more than %d files by subject", MAX_PACKAGE_FILES)
        .isEmpty();
  }

  @Test
  void tests_areInThePackagesOfTheirOwnModule() {
    Rooms rooms = new Rooms();
    List<Path> misplaced = new ArrayList<>();
    for (String module : rooms.modules()) {
      Path tests = ROOT.resolve(module).resolve("src/test/java/io/mycelium");
      for (Path file : files(tests, ".java")) {
        if (!rooms.packagesOf(module).contains(tests.relativize(file).getName(0).toString())) {
          misplaced.add(ROOT.relativize(file));
        }
      }
    }
    assertThat(misplaced)
        .as("move a test to the module that it tests, or to a package of its own module")
        .isEmpty();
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
    // Tests of different modules may have the same name.
    Map<String, String> tests = new HashMap<>();
    allSources().stream()
        .filter(file -> file.toString().contains("/src/test/"))
        .forEach(
            file ->
                tests.merge(
                    file.getFileName().toString().replace(".java", ""),
                    text(file),
                    String::concat));
    List<String> missing = new ArrayList<>();
    documents()
        .forEach(
            document ->
                NAMED_TEST
                    .matcher(text(document))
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
                    "CONTRIBUTING.md",
                    "examples/README.md",
                    "multi-jvm-tests/GUARANTEES.md")
                .map(ROOT::resolve),
            Stream.of("benchmarks", "components", "docker", "docs")
                .flatMap(folder -> files(ROOT.resolve(folder), ".md").stream()))
        .toList();
  }

  private static List<Path> allSources() {
    return files(ROOT, ".java");
  }

  private static List<Path> sources(String module, String below) {
    return files(ROOT.resolve(module).resolve(below), ".java");
  }

  private static List<Path> files(Path folder, String ending) {
    return FILES.stream()
        .filter(file -> file.startsWith(folder) && file.toString().endsWith(ending))
        .toList();
  }

  private static List<Path> files() {
    List<Path> files = new ArrayList<>();
    try {
      Files.walkFileTree(
          ROOT,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              return GENERATED.stream().anyMatch(folder::endsWith)
                      || folder.equals(ROOT.resolve("build"))
                  ? FileVisitResult.SKIP_SUBTREE
                  : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              files.add(file);
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files.stream().sorted().toList();
  }

  private static Stream<String> lines(Path file) {
    return text(file).lines();
  }

  private static String text(Path file) {
    return TEXTS.computeIfAbsent(file, TidyTest::read);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
