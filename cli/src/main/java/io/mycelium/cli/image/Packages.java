package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Debian, Alpine, conda and Python packages that remain after the layers of an image. */
final class Packages {
  private static final int MAX_DATABASE_BYTES = 64 << 20;

  /** Bounds the memory for the packages of all layers, each of which may repeat a database. */
  private static final int MAX_KEPT_BYTES = 64 << 20;

  private static final int PACKAGE_BYTES = 100;
  private static final Pattern DPKG = Pattern.compile("var/lib/dpkg/status(\\.d/[^/]+)?");
  private static final Pattern APK = Pattern.compile("(usr/)?lib/apk/db/installed");
  private static final Pattern CONDA =
      Pattern.compile("(?:.*/)?conda-meta/([^/]+)-([^/-]+)-[^/-]+\\.json");
  private static final Pattern PYTHON =
      Pattern.compile(".*\\.(dist-info/METADATA|egg-info(/PKG-INFO)?)");
  private static final Pattern FIELD =
      Pattern.compile("(?m)^(ID|Status|Package|Name|Version|Source|P|V|o)[:=] *(.*)$");
  private static final Pattern EMPTY_LINE = Pattern.compile("\r?\n\r?\n");

  /** The packages of each database, by its path. */
  private final NavigableMap<String, List<Found>> lower = new TreeMap<>();

  private final Map<String, List<Found>> current = new HashMap<>();
  private String vendor = "";
  private long keptBytes;

  /** A package; advisories of distributions name its {@code source} package, which may be empty. */
  private record Found(String type, String name, String version, String source) {}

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
      String target = TarReader.clean(member.target());
      List<Found> found =
          kept(
              member.isHardLink()
                  ? current.getOrDefault(target, lower.getOrDefault(target, List.of())).stream()
                  : member.isFile() && hidden.equals(path) ? read(path, tar) : Stream.empty());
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

  private List<Found> kept(Stream<Found> packages) throws IOException {
    List<Found> kept = new ArrayList<>();
    for (Iterator<Found> all = packages.iterator(); all.hasNext(); ) {
      Found next = all.next();
      keptBytes += PACKAGE_BYTES + (next.name() + next.version() + next.source()).length();
      if (keptBytes > MAX_KEPT_BYTES) {
        throw new IOException(
            "its lists of packages take more than %d MiB: build the image with fewer layers that change them"
                .formatted(MAX_KEPT_BYTES >> 20));
      }
      kept.add(next);
    }
    return kept;
  }

  private Stream<Found> read(String path, TarReader tar) throws IOException {
    if (path.equals("etc/os-release") || path.equals("usr/lib/os-release")) {
      records(tar)
          .filter(fields -> fields.containsKey("ID"))
          .forEach(fields -> vendor = fields.getOrDefault("ID", "").replaceAll("[\"']", ""));
    } else if (DPKG.matcher(path).matches()) {
      return records(tar)
          .filter(
              fields ->
                  !fields.getOrDefault("Status", "").matches(".* (not-installed|config-files)"))
          .map(fields -> found("deb", fields, "Package", "Version", "Source"));
    } else if (APK.matcher(path).matches()) {
      return records(tar).map(fields -> found("apk", fields, "P", "V", "o"));
    } else if (PYTHON.matcher(path).matches()) {
      return records(tar).limit(1).map(fields -> found("pypi", fields, "Name", "Version", ""));
    }
    Matcher conda = CONDA.matcher(path);
    return conda.matches()
        ? Stream.of(new Found("conda", conda.group(1), conda.group(2), ""))
        : Stream.of();
  }

  private static Found found(
      String type, Map<String, String> fields, String name, String version, String source) {
    return new Found(
        type,
        fields.getOrDefault(name, ""),
        fields.getOrDefault(version, ""),
        fields.getOrDefault(source, "").replaceFirst(" \\(([^(]*)\\)", "@$1"));
  }

  /** The fields of each paragraph. */
  private static Stream<Map<String, String>> records(TarReader tar) throws IOException {
    return EMPTY_LINE
        .splitAsStream(new String(tar.content(MAX_DATABASE_BYTES), UTF_8))
        .map(
            paragraph ->
                FIELD
                    .matcher(paragraph)
                    .results()
                    .collect(
                        Collectors.toMap(
                            field -> field.group(1),
                            field -> field.group(2).strip(),
                            (first, _) -> first)));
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
        .forEach(
            each ->
                parts
                    .addObject()
                    .put("type", "library")
                    .put("name", each.name())
                    .put("purl", url(each)));
    return Json.MAPPER.writeValueAsBytes(sbom);
  }

  /** Whether no package was found, so that the image's software is unknown. */
  boolean isEmpty() {
    return lower.isEmpty();
  }

  private String url(Found found) {
    String namespace =
        switch (found.type()) {
          case "deb" -> encoded(vendor.isEmpty() ? "debian" : vendor) + "/";
          case "apk" -> encoded(vendor.isEmpty() ? "alpine" : vendor) + "/";
          default -> "";
        };
    return "pkg:%s/%s%s@%s%s"
        .formatted(
            found.type(),
            namespace,
            encoded(found.name()),
            encoded(found.version()),
            found.source().isEmpty() ? "" : "?upstream=" + encoded(found.source()));
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
