package io.mycelium.audit.packages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import java.net.URLEncoder;

/** An entry for an SBOM. */
public sealed interface FoundPackage {
  /** The name of the package or the file. */
  String name();

  /** The package URL; {@code vendor} is the id of the image's distribution, or empty. */
  String purl(String vendor);

  /** Appends the entry to the components of a CycloneDX document. */
  default void addTo(ArrayNode components, String vendor) {
    components
        .addObject()
        .put("type", this instanceof Named ? "library" : "file")
        .put("name", name())
        .put("purl", purl(vendor));
  }

  /**
   * A package.
   *
   * @param name with its scope or group before a slash
   * @param version empty if it is not known
   * @param source the source package, which advisories of distributions name; may be empty
   */
  record Named(String type, String name, String version, String source) implements FoundPackage {
    Named(String type, String name, String version) {
      this(type, name, version, "");
    }

    @Override
    public String purl(String vendor) {
      String namespace =
          switch (type) {
            case "deb" -> encoded(vendor.isEmpty() ? "debian" : vendor) + "/";
            case "apk" -> encoded(vendor.isEmpty() ? "alpine" : vendor) + "/";
            default -> "";
          };
      return ("pkg:" + type + "/" + namespace + encoded(name).replace("%2F", "/"))
          + (version.isEmpty() ? "" : "@" + encoded(version))
          + (source.isEmpty() ? "" : "?upstream=" + encoded(source));
    }

    private static String encoded(String text) {
      return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }
  }

  /** A file that may hold any library whose type and name begin with the prefix. */
  record Unknown(String name, String prefix) implements FoundPackage {
    @Override
    public String purl(String vendor) {
      return Unidentified.purl(name, prefix);
    }
  }
}
