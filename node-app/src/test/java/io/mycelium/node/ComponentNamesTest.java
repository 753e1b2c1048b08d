package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A component extends the product through its manifest, so the core does not name it. */
final class ComponentNamesTest {
  private static final Set<String> OUTSIDE_THE_CORE =
      Set.of("benchmarks", "components", "multi-jvm-tests", "simulation");
  private static final Pattern COMMENT = Pattern.compile("\\s*(/?\\*|//).*");

  /** The ends of the paths that may name one; the ADR on extensions has the reasons. */
  private static final List<String> ALLOWED =
      List.of(
          // Stored kinds of tasks.
          "NetworkTask.java",
          // Released bundles without an extension, and what they store.
          "BundledExtensions.java",
          "VolumeList.java",
          "ViewsApi.java",
          "TrustScores.java",
          // Released bundles whose data belongs to the key of their node.
          "NodeRenewal.java",
          "RenewedNode.java",
          // The policy engine.
          "Protocol.java",
          "PolicyCommand.java",
          "SecurityApi.java",
          // The unpacker that publish writes into the manifest of an image.
          "ImageReleases.java",
          // Fleets that run the bundled components.
          "demo",
          "EmptyBundle.java");

  @Test
  void core_namesComponentsOnlyInTheListedFiles() throws IOException {
    List<String> components;
    try (Stream<Path> folders = Files.list(Rooms.ROOT.resolve("components"))) {
      components =
          folders.map(ComponentNamesTest::name).filter(name -> name.contains("-")).toList();
    }
    Pattern named = Pattern.compile(String.join("|", components));
    Set<String> naming = new TreeSet<>();
    for (Path file : coreSources()) {
      if (Files.readAllLines(file).stream()
          .filter(COMMENT.asMatchPredicate().negate())
          .anyMatch(named.asPredicate())) {
        naming.add(file.resolveSibling("").endsWith("demo") ? "demo" : name(file));
      }
    }

    assertThat(naming).containsExactlyInAnyOrderElementsOf(ALLOWED);
  }

  private static List<Path> coreSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(Rooms.ROOT)) {
      for (Path module : modules.filter(each -> !OUTSIDE_THE_CORE.contains(name(each))).toList()) {
        if (Files.isDirectory(module.resolve("src/main"))) {
          try (Stream<Path> files = Files.walk(module.resolve("src/main"))) {
            files.filter(file -> name(file).matches(".*\\.(java|js|html)")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }
}
