package io.mycelium.distribution.bundle;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The spellings of an operating system and a processor, such as {@code linux-amd64}. */
public final class Platform {
  /** The names that nodes derive from the JVM, each with a pattern of its spellings. */
  private static final Map<String, String> SYSTEMS =
      Map.of(
          "linux", "linux",
          "macosx", "macosx|macos|mac|osx|darwin",
          "windows", "win(32|64)?|windows[a-z0-9]*",
          "freebsd", "freebsd",
          "openbsd", "openbsd",
          "netbsd", "netbsd",
          "sunos", "sunos|solaris|illumos",
          "aix", "aix");

  private static final Map<String, String> PROCESSORS =
      Map.of(
          "x86_64", "x86_64|amd64|x64",
          "aarch64", "aarch_?64|arm64(_v8)?",
          "i386", "i[3-6]86|386|x86(_32)?",
          "arm", "arm(_?32|hf|_?v[67]l?)?",
          "ppc64le", "ppc64le|ppc64el|ppcle_64",
          "ppc64", "ppc_?64",
          "s390x", "s390x|s390_64",
          "riscv64", "riscv64",
          "loongarch64", "loongarch_?64|loong64");

  private static final Pattern SEPARATOR = Pattern.compile("[-_/]");

  /** The platform of this JVM. */
  public static final String HERE =
      of(System.getProperty("os.name"), System.getProperty("os.arch"));

  private Platform() {}

  /** The platform with these values of {@code os.name} and {@code os.arch}. */
  public static String of(String operatingSystem, String machine) {
    String name = operatingSystem.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "");
    return canonical(name + "-" + machine.toLowerCase(Locale.ROOT));
  }

  /** Why a node can't run a release that has bundles only for these platforms. */
  public static String mismatch(String release, Collection<String> platforms, String node) {
    return "%s is for %s, this node is %s: publish a release for it"
        .formatted(release, String.join(" and ", platforms), node);
  }

  /** The name that nodes use for a platform; an unknown one stays as it is. */
  public static String canonical(String text) {
    return known(text).orElse(text);
  }

  /**
   * The same for a new bundle.
   *
   * @throws IllegalArgumentException if no node can have this platform
   */
  public static String require(String text) {
    return known(text)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    ("no node has the platform '%s'; write 'any', or like 'linux-x86_64' with one"
                            + " of %s and one of %s")
                        .formatted(
                            Names.shorten(text),
                            new TreeSet<>(SYSTEMS.keySet()),
                            new TreeSet<>(PROCESSORS.keySet()))));
  }

  private static Optional<String> known(String text) {
    String[] parts = SEPARATOR.split(text.strip().toLowerCase(Locale.ROOT), 2);
    if (parts.length == 1) {
      return Optional.of(parts[0]).filter(Declaration.ANY_PLATFORM::equals);
    }
    String processor = SEPARATOR.matcher(parts[1]).replaceAll("_");
    return name(SYSTEMS, parts[0])
        .flatMap(system -> name(PROCESSORS, processor).map(name -> system + "-" + name));
  }

  private static Optional<String> name(Map<String, String> spellings, String text) {
    return spellings.entrySet().stream()
        .filter(each -> text.matches(each.getValue()))
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
