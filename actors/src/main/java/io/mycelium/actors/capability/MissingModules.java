package io.mycelium.actors.capability;

import io.mycelium.distribution.Digest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bundles that a node could not load, because its Java runtime lacks a module. No manifest
 * names the JDK's modules, so a node learns this at the first load, and then reports it as a
 * missing capability. Thread-safe.
 */
public final class MissingModules {
  /** The oldest bundle beyond these is forgotten, which costs one more attempt to load it. */
  static final int MAX_BUNDLES = 16;

  private static final String PREFIX = "jdk-modules.";
  private static final int ROOT_DIGITS = 16;

  /** The words of the JDK's resolver. The tiers and the leases report a cause only as text. */
  private static final Pattern NOT_FOUND =
      Pattern.compile("MODULES_UNRESOLVABLE.*Module ((?:java|jdk)\\.[\\w.]{1,64}) not found");

  private final SequencedMap<Digest, Capability> bundles = new LinkedHashMap<>();

  /** The JDK module that the text of a failed load names as missing. */
  public static Optional<String> namedIn(String failure) {
    Matcher matcher = NOT_FOUND.matcher(failure);
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  /** Remembers the bundle if it failed for a missing module; then returns the text to report. */
  public synchronized String failed(Digest root, String failure) {
    Optional<String> module = namedIn(failure);
    if (module.isEmpty()) {
      return failure;
    }
    String remedy =
        "needs the JDK module %s, which the node's Java runtime lacks; run the node on a JDK 25 that has it"
            .formatted(module.get());
    bundles.putLast(root, new Capability(nameFor(root), remedy));
    if (bundles.size() > MAX_BUNDLES) {
      bundles.pollFirstEntry();
    }
    return failure + "; the component " + remedy;
  }

  /** One missing capability for each bundle. */
  public synchronized List<Capability> capabilities() {
    return List.copyOf(bundles.values());
  }

  /** The remedy that a node's capabilities give for a bundle; empty if they do not name it. */
  static Optional<String> remedyIn(List<Capability> reported, Digest root) {
    // Placement asks this for every node, and nearly all report no such bundle.
    for (Capability each : reported) {
      if (each.name().startsWith(PREFIX)
          && !each.isPresent()
          && each.name().equals(nameFor(root))) {
        return Optional.of(each.remedy());
      }
    }
    return Optional.empty();
  }

  private static String nameFor(Digest root) {
    return PREFIX + root.hex().substring(0, ROOT_DIGITS);
  }
}
