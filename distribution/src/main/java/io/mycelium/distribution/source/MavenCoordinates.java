package io.mycelium.distribution.source;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.access.Addresses;
import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The coordinates of a bundle in a Maven repository. The group is the fragment of the source's
 * address, {@code maven+https://repo.example/releases#com.acme}; component and version are those of
 * the release.
 */
public record MavenCoordinates(String group, String artifact, String version) {
  /** The extension of a bundle. */
  public static final String EXTENSION = "bundle";

  private static final String SCHEME = "maven+";
  private static final Pattern GROUP = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");

  /** Whether an address is one of a Maven repository. */
  public static boolean isMaven(URI address) {
    return String.valueOf(address.getScheme()).toLowerCase(Locale.ROOT).startsWith(SCHEME);
  }

  /** The address of the repository itself, as Maven has it. */
  public static URI repository(URI address) {
    String text = address.toString().substring(SCHEME.length());
    int fragment = text.indexOf('#');
    return Addresses.parse(fragment < 0 ? text : text.substring(0, fragment));
  }

  /** The group of an address. */
  public static String group(URI address) {
    String group = String.valueOf(address.getFragment());
    if (address.getFragment() == null || !GROUP.matcher(group).matches()) {
      throw new IllegalArgumentException(
          "'%s' names no group; expected is maven+https://repo.example/releases#com.acme"
              .formatted(Addresses.shown(address)));
    }
    return group;
  }

  /**
   * The coordinates of a bundle. The version begins after the first {@code -} that is followed by a
   * version, so artifact and version always join to the bundle's name.
   */
  public static MavenCoordinates of(String group, ContentLayout layout) {
    String name = layout.name();
    for (int dash = name.indexOf('-'); dash >= 0; dash = name.indexOf('-', dash + 1)) {
      String version = name.substring(dash + 1);
      if (isVersion(version)) {
        return new MavenCoordinates(group, name.substring(0, dash), version);
      }
    }
    throw new SourceException("'%s' has no version".formatted(name));
  }

  private static boolean isVersion(String text) {
    try {
      return Version.parse(text).toString().equals(text);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** The path of the file within the repository. */
  String path() {
    return "%s/%s/%s/%s-%s.%s"
        .formatted(group.replace('.', '/'), artifact, version, artifact, version, EXTENSION);
  }
}
