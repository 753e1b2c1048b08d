package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.fleet.routes.ComponentFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The first-party components that a checkout or an installation has prepared. */
public final class BundledComponents {
  /** The components that are only for benchmarks and authors. */
  private static final Set<String> LEFT_OUT = Set.of("empty", "template");

  private BundledComponents() {}

  /** The prepared components, by name; none if their archive was not unpacked. */
  public static List<PreparedBundle> in(Path home) throws IOException {
    List<PreparedBundle> bundles = new ArrayList<>();
    Path components = home.resolve("components");
    try (Stream<Path> folders =
        Files.isDirectory(components) ? Files.list(components) : Stream.empty()) {
      for (Path folder : folders.sorted().toList()) {
        for (Path bundle : List.of(folder.resolve("target/bundle"), folder.resolve("bundle"))) {
          if (Files.isDirectory(bundle) && !LEFT_OUT.contains(folder.getFileName().toString())) {
            bundles.add(PreparedBundle.read(bundle));
          }
        }
      }
    }
    return bundles;
  }

  /** How an installation gets the components. Only a Debian package has {@code setup}. */
  public static String remedy(Path home) {
    return Files.exists(home.resolve("libexec/setup"))
        ? "install the package mycelium-components"
        : "unpack the components: tar -xzf components-%s.tar.gz --strip-components=1 -C '%s'"
            .formatted(ProgramVersion.CURRENT, home);
  }

  /**
   * Whether the fleet has an older version of a component, and publishing this one would give it a
   * new newest usable one.
   *
   * @param components the items of {@code /v1/components}
   */
  public static boolean isUpdate(Declaration bundled, JsonNode components) {
    return components
        .valueStream()
        .filter(each -> Answers.name(each).equals(bundled.component().value()))
        .anyMatch(
            each -> isUpdate(bundled.version(), Answers.facts(each, ComponentFacts.Summary.class)));
  }

  private static boolean isUpdate(Version bundled, ComponentFacts.Summary component) {
    List<Version> published = component.versions().stream().map(Version::parse).toList();
    String usable = component.latest();
    return !published.contains(bundled)
        && published.stream().anyMatch(each -> each.compareTo(bundled) < 0)
        && (usable.equals("none") || Version.parse(usable).compareTo(bundled) < 0);
  }
}
