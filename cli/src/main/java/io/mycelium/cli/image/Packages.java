package io.mycelium.cli.image;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.packages.FoundPackage;
import io.mycelium.audit.packages.PackageFiles;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The packages that remain after the layers of an image. */
final class Packages {
  /** Bounds the memory for the packages of all layers, each of which may repeat a database. */
  private static final int MAX_KEPT_BYTES = 64 << 20;

  private static final int PACKAGE_BYTES = 100;

  /** The packages of each database, by its path. */
  private final NavigableMap<String, List<FoundPackage>> lower = new TreeMap<>();

  private final Map<String, List<FoundPackage>> current = new HashMap<>();
  private final PackageFiles files = new PackageFiles();
  private String vendor = "";
  private long keptBytes;

  /** Takes the current member of a layer. */
  void add(TarReader.Member member, TarReader tar) throws IOException {
    String path = member.path();
    String folder = path.substring(0, path.lastIndexOf('/') + 1);
    String name = path.substring(folder.length());
    if (name.equals(".wh..wh..opq")) {
      hideBelow(folder);
    } else if (!member.isFolder()) {
      String hidden = name.startsWith(".wh.") ? folder + name.substring(".wh.".length()) : path;
      lower.remove(hidden);
      hideBelow(hidden + "/");
      List<FoundPackage> found = hidden.equals(path) ? kept(read(member, tar)) : List.of();
      if (!found.isEmpty()) {
        current.put(path, found);
      }
    }
  }

  private void hideBelow(String prefix) {
    lower.subMap(prefix, prefix + Character.MAX_VALUE).clear();
  }

  void endLayer() {
    lower.putAll(current);
    current.clear();
  }

  private List<FoundPackage> kept(Stream<FoundPackage> packages) throws IOException {
    List<FoundPackage> kept = new ArrayList<>();
    for (Iterator<FoundPackage> all = packages.iterator(); all.hasNext(); ) {
      FoundPackage next = all.next();
      keptBytes += PACKAGE_BYTES + next.purl("").length();
      if (keptBytes > MAX_KEPT_BYTES) {
        throw new IOException(
            "its lists of packages take more than %d MiB: build the image with fewer layers that change them"
                .formatted(MAX_KEPT_BYTES >> 20));
      }
      kept.add(next);
    }
    return kept;
  }

  private Stream<FoundPackage> read(TarReader.Member member, TarReader tar) throws IOException {
    String path = member.path();
    if (!member.isFile()) {
      return withoutContent(member);
    }
    if ((path.equals("etc/os-release") || path.equals("usr/lib/os-release"))
        && member.bytes() <= PackageFiles.MAX_TEXT_BYTES) {
      PackageFiles.records(tar::copyTo)
          .filter(fields -> fields.containsKey("ID"))
          .forEach(fields -> vendor = fields.getOrDefault("ID", "").replaceAll("[\"']", ""));
    }
    return files.read(path, member.bytes(), tar::copyTo);
  }

  /** The target of a link is read under its own name, if that name is of the same kind. */
  private Stream<FoundPackage> withoutContent(TarReader.Member member) {
    String target = TarReader.clean(member.target());
    List<FoundPackage> linked = current.getOrDefault(target, lower.getOrDefault(target, List.of()));
    if (member.isHardLink() && !linked.isEmpty()) {
      return linked.stream();
    }
    return member.isSymbolicLink()
            && PackageFiles.Kind.of(target).equals(PackageFiles.Kind.of(member.path()))
        ? Stream.empty()
        : PackageFiles.unread(member.path());
  }

  /** The packages as a CycloneDX document. */
  byte[] sbom() throws IOException {
    ObjectNode sbom =
        Json.MAPPER.createObjectNode().put("bomFormat", "CycloneDX").put("specVersion", "1.6");
    ArrayNode parts = sbom.putArray("components");
    lower.values().stream()
        .flatMap(List::stream)
        .filter(each -> !each.name().isEmpty())
        .distinct()
        .forEach(each -> each.addTo(parts, vendor));
    return Json.MAPPER.writeValueAsBytes(sbom);
  }

  /** Whether no package was found, so that the image's software is unknown. */
  boolean isEmpty() {
    return lower.isEmpty();
  }
}
