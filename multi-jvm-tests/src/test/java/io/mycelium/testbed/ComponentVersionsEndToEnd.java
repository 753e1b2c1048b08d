package io.mycelium.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fleet never takes a version twice, so a component that has changed needs a new one. */
final class ComponentVersionsEndToEnd {
  @Test
  void components_thatDifferFromARelease_haveAHigherVersion() throws Exception {
    List<String> released = new ArrayList<>();
    try (Stream<Path> releases = Files.list(Fleet.home().resolve("compatibility"))) {
      for (Path file : releases.map(each -> each.resolve("components.txt")).toList()) {
        released.addAll(Files.exists(file) ? Files.readAllLines(file) : List.of());
      }
    }

    assertThat(released).isNotEmpty();
    assertThat(complaints(released, ComponentDigests.of(Fleet.home()))).isEmpty();
  }

  @Test
  void component_withChangedSources_isNamedUntilItsVersionIsRaised(@TempDir Path home)
      throws Exception {
    Path bundle = Files.createDirectories(home.resolve("components/a/target/bundle"));
    Path lib = Files.createDirectories(bundle.resolve("content/lib"));
    Path sources = Files.createDirectories(home.resolve("components/a/src/main"));
    Files.writeString(bundle.resolve("declaration.json"), "{\"version\": \"1.0.0\"}");
    Files.writeString(lib.resolve("a-1.0.0.jar"), "by one compiler");
    Files.writeString(sources.resolve("A.java"), "class A {}");
    List<String> released = ComponentDigests.of(home);

    Files.writeString(lib.resolve("a-1.0.0.jar"), "by another compiler");
    assertThat(complaints(released, ComponentDigests.of(home))).isEmpty();

    Files.writeString(sources.resolve("A.java"), "final class A {}");
    assertThat(complaints(released, ComponentDigests.of(home)))
        .singleElement()
        .asString()
        .contains("a 1.0.0 differs from the released 1.0.0", "components/a");

    Files.writeString(bundle.resolve("declaration.json"), "{\"version\": \"1.0.1\"}");
    assertThat(complaints(released, ComponentDigests.of(home))).isEmpty();
    assertThat(complaints(released, List.of())).singleElement().asString().contains("not built");
  }

  private static List<String> complaints(List<String> released, List<String> built) {
    List<String> complaints = new ArrayList<>();
    for (String line : released) {
      String name = word(line, 0);
      Optional<String> now = built.stream().filter(each -> word(each, 0).equals(name)).findFirst();
      if (now.isEmpty()) {
        complaints.add(name + " is not built: package all components first");
      } else if (!now.get().equals(line)
          && Version.parse(word(now.get(), 1)).compareTo(Version.parse(word(line, 1))) <= 0) {
        complaints.add(
            "%s %s differs from the released %s: raise its version in components/%s, or upgraded fleets never get the change"
                .formatted(name, word(now.get(), 1), word(line, 1), name));
      }
    }
    return complaints;
  }

  private static String word(String line, int index) {
    return line.split(" ", -1)[index];
  }
}
