package io.mycelium.actors.capability;

import io.mycelium.actors.wording.StoredCode;
import io.mycelium.distribution.Digest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bundles that have failed on a node because its Java runtime lacks a module. No manifest names
 * the JDK's modules, so a node learns this from the first failure, and then reports the bundle as a
 * missing capability. The tiers and the leases report a cause only as text. Thread-safe.
 */
public final class MissingModules {
  /** The oldest bundle beyond these is forgotten, which costs one more attempt to load it. */
  static final int MAX_BUNDLES = 16;

  private static final String PREFIX = "jdk-modules.";
  private static final int ROOT_DIGITS = 16;
  private static final String DESKTOP = "java.desktop";

  /** The words of the JDK's resolver, for a module that declares what it requires. */
  private static final Pattern NOT_FOUND =
      Pattern.compile("MODULES_UNRESOLVABLE.*Module ((?:java|jdk)\\.[\\w.]{1,64}) not found");

  /** Other jars fail at their first use of a class. A worker's archive lacks these packages. */
  private static final Pattern NO_DESKTOP_CLASS =
      Pattern.compile(
          "(NoClassDefFoundError|ClassNotFoundException): (java[./](applet|awt|beans)"
              + "|javax[./](accessibility|imageio|print|sound|swing))[./]");

  private final boolean hasDesktop;
  private final SequencedMap<Digest, Capability> bundles = new LinkedHashMap<>();

  /** The missing modules of this JVM. */
  public MissingModules() {
    this(ModuleLayer.boot().findModule(DESKTOP).isPresent());
  }

  /** The missing modules of a runtime with or without {@code java.desktop}. */
  public MissingModules(boolean hasDesktop) {
    this.hasDesktop = hasDesktop;
  }

  /** Whether {@link #failed} has found a missing module to be the cause of this failure. */
  public static boolean caused(String failure) {
    return StoredCode.LACKS_MODULE.isIn(failure);
  }

  /** Remembers the bundle if a load or a task failed for a module; returns the text to report. */
  public String failed(Digest root, String failure) {
    Matcher unresolved = NOT_FOUND.matcher(failure);
    if (unresolved.find()) {
      return remember(root, unresolved.group(1), failure);
    }
    return !hasDesktop && NO_DESKTOP_CLASS.matcher(failure).find()
        ? remember(root, DESKTOP, failure)
        : failure;
  }

  private synchronized String remember(Digest root, String module, String failure) {
    String lack =
        module + ", which the node's Java runtime lacks; run the node on a runtime that has it";
    bundles.putLast(root, new Capability(nameFor(root), "needs the JDK module " + lack));
    if (bundles.size() > MAX_BUNDLES) {
      bundles.pollFirstEntry();
    }
    // Before the stack trace, whose end may be cut off.
    return failure.replaceFirst("(?m)$", StoredCode.LACKS_MODULE.text() + lack);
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
