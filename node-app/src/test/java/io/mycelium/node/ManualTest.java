package io.mycelium.node;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Each page stays short, and all links lead to pages and headings that exist. */
final class ManualTest {
  private static final Path ROOT = Rooms.ROOT;

  /** A longer page has more than one subject, and must be split. */
  private static final long MAX_WORDS = 2_500;

  /**
   * The written pages, without formats, generated references, decisions, changelogs and the
   * architecture.
   */
  private static final Pattern MANUAL =
      Pattern.compile(
          "(?!docs/(adr/|architecture|changelog/|operating/settings"
              + "|reference/(bundle-format|commands|data-plane|event-log|release-statements)))"
              + "(README|(docs|components|examples)/.*)\\.md");

  private static final Pattern LINK = Pattern.compile("\\]\\((?!\\w+:)([^)#]*)(?:#([^)]*))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```");
  private static final Pattern NAMED_PAGE =
      Pattern.compile("\\b((?:docs|components)/[\\w/-]+\\.md)(?:#([\\w-]+))?");
  private static final Pattern SOURCE =
      Pattern.compile(
          "(?!compatibility/|.*/src/test/).*\\.(java|js|html|conf|xml|ya?ml|json|sh|service|h|tpl)");
  private static final Set<String> BUILT = Set.of(".git", "build", "target", "node_modules");

  private static final List<String> FILES = files();

  @Test
  void writtenPages_stayWithinTheirLength() {
    assertThat(FILES.stream().filter(MANUAL.asMatchPredicate()))
        .isNotEmpty()
        .allSatisfy(page -> assertThat(words(page)).as(page).isBetween(1L, MAX_WORDS));
  }

  private static long words(String page) {
    return Pattern.compile("\\s+")
        .splitAsStream(text(ROOT.resolve(page)))
        .filter(word -> word.codePoints().anyMatch(Character::isLetterOrDigit))
        .count();
  }

  @Test
  void documents_linkOnlyToFilesAndHeadingsThatExist() {
    List<String> missing = new ArrayList<>();
    for (String name : FILES) {
      if (name.endsWith(".md") && !name.startsWith("compatibility/")) {
        Path page = ROOT.resolve(name);
        for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
          if (!exists(link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)), link)) {
            missing.add(name + ": " + link.group());
          }
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void messagesHelpAndComments_nameOnlyPagesThatExist() {
    List<String> missing = new ArrayList<>();
    for (String name : FILES.stream().filter(SOURCE.asMatchPredicate()).toList()) {
      String text = text(ROOT.resolve(name));
      if (text.contains(".md")) {
        NAMED_PAGE
            .matcher(text)
            .results()
            .filter(link -> !exists(ROOT.resolve(link.group(1)), link))
            .forEach(link -> missing.add(name + ": " + link.group()));
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void decisions_haveAStatus() {
    assertThat(FILES.stream().filter(name -> name.matches("docs/adr/\\d.*")))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(text(ROOT.resolve(name))).as(name).contains("\nStatus: "));
  }

  @Test
  void decisions_areAllInTheIndex() {
    assertThat(text(ROOT.resolve("docs/adr/README.md")))
        .contains(
            FILES.stream()
                .filter(name -> name.matches("docs/adr/\\d.*"))
                .map(name -> name.replace("docs/adr/", "]("))
                .toList());
  }

  /** Whether the file exists, with the heading that the link's second group names. */
  private static boolean exists(Path target, MatchResult link) {
    String anchor = link.group(2);
    return Files.exists(target)
        && (anchor == null
            || !target.toString().endsWith(".md")
            || anchors(target).contains(anchor));
  }

  private static Set<String> anchors(Path page) {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .collect(toSet());
  }

  private static String prose(Path page) {
    return FENCED.matcher(text(page)).replaceAll("");
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> files() {
    List<String> files = new ArrayList<>();
    try {
      Files.walkFileTree(
          ROOT,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
              return !folder.equals(ROOT) && BUILT.contains(folder.getFileName().toString())
                  ? FileVisitResult.SKIP_SUBTREE
                  : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              files.add(ROOT.relativize(file).toString());
              return FileVisitResult.CONTINUE;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }
}
