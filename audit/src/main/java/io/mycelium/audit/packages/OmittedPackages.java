package io.mycelium.audit.packages;

import io.mycelium.distribution.bundle.BundleFiles;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Collects the packages in some files that an SBOM does not list. */
public final class OmittedPackages implements BundleFiles.Visitor {
  private final PackageFiles reader = new PackageFiles();
  private final Set<String> known = new HashSet<>();
  private final Set<FoundPackage> omitted = new LinkedHashSet<>();

  /** Compares with these package URLs. */
  public OmittedPackages(List<String> listed) {
    for (String purl : listed) {
      String plain = normalized(purl.replaceFirst("[?#].*", ""));
      known.add(plain);
      // The name of a jar shows no group.
      known.add(plain.replaceFirst("^pkg:maven/[^/]+/", "pkg:maven/"));
    }
  }

  @Override
  public void visit(String path, long bytes, BundleFiles.Content content) throws IOException {
    reader
        .read(path, bytes, content)
        .filter(found -> !known.contains(normalized(found.purl(""))))
        .forEach(omitted::add);
  }

  /** The omitted packages, in the order of their files. */
  public List<FoundPackage> found() {
    return List.copyOf(omitted);
  }

  private static String normalized(String purl) {
    String lower = purl.toLowerCase(Locale.ROOT).replace("%40", "@");
    return lower.startsWith("pkg:pypi/") ? lower.replace('_', '-') : lower;
  }
}
