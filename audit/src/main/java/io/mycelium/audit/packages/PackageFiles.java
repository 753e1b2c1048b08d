package io.mycelium.audit.packages;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.audit.packages.FoundPackage.Named;
import io.mycelium.audit.packages.FoundPackage.Unknown;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.BundleFiles.Content;
import io.mycelium.fleet.api.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the files that describe installed packages, for one image or folder. */
public final class PackageFiles {
  /** The size of the largest text file that is read. */
  public static final int MAX_TEXT_BYTES = 64 << 20;

  private static final int MAX_JSON_BYTES = 4 << 20;

  private static final Pattern FIELD =
      Pattern.compile("(?m)^(ID|Status|Package|Name|Version|Source|P|V|o)[:=] *(.*)$");
  private static final Pattern EMPTY_LINE = Pattern.compile("\n\n");
  private static final Pattern NPM_FOLDER =
      Pattern.compile("(?:.*/)?node_modules/((?:@[^/]+/)?[^/.][^/]*)/package\\.json");

  /** The kinds of such files, by their paths. */
  public enum Kind {
    DPKG("deb", "var/lib/dpkg/status(\\.d/[^/]+(?<!\\.md5sums))?"),
    APK("apk", "(usr/)?lib/apk/db/installed"),
    CONDA("conda", "(?:.*/)?conda-meta/([^/]+)-([^/-]+)-[^/-]+\\.json"),
    PYTHON("pypi", ".*\\.(dist-info/METADATA|egg-info(/PKG-INFO)?|egg/EGG-INFO/PKG-INFO)"),
    PYTHON_ARCHIVE("pypi", "(?:.*/)?([^/-]++)-([^/-]++)-[^/]+\\.(?:whl|egg)"),
    NPM("npm", "(.*/)?package\\.json"),
    NPM_ARCHIVE("npm", ".*(\\.asar|-npm-\\d[^/]*\\.zip)"),
    JAR("maven", "(?i).*\\.([jwen]ar|[hj]pi)");

    private final String type;
    private final Pattern paths;

    Kind(String type, String paths) {
      this.type = type;
      this.paths = Pattern.compile(paths);
    }

    /** The kind of the file at a path. */
    public static Optional<Kind> of(String path) {
      return Stream.of(values()).filter(kind -> kind.matches(path)).findFirst();
    }

    boolean matches(String path) {
      return paths.matcher(path).matches();
    }
  }

  private final JarPackages jars = new JarPackages();

  /** The packages in a file; none if it is of no known kind. */
  public Stream<FoundPackage> read(String path, long bytes, Content content) throws IOException {
    Kind kind = Kind.of(path).orElse(null);
    if (kind != Kind.JAR && bytes > (kind == Kind.NPM ? MAX_JSON_BYTES : MAX_TEXT_BYTES)) {
      return unread(path);
    }
    return switch (kind) {
      case null -> Stream.empty();
      case CONDA, PYTHON_ARCHIVE, NPM_ARCHIVE -> unread(path);
      case DPKG ->
          records(content)
              .filter(
                  fields ->
                      !fields.getOrDefault("Status", "").matches(".* (not-installed|config-files)"))
              .map(fields -> named("deb", fields, "Package", "Version", "Source"))
              .flatMap(found -> orUnread(found, path));
      case APK ->
          records(content).flatMap(fields -> orUnread(named("apk", fields, "P", "V", "o"), path));
      case PYTHON -> {
        Map<String, String> fields = records(content).findFirst().orElse(Map.of());
        yield orUnread(named("pypi", fields, "Name", "Version", ""), path);
      }
      case NPM -> npm(path, text(content));
      case JAR -> jars.read(path, bytes, content).stream();
    };
  }

  /** The packages that the path of a file shows without its content. */
  public static Stream<FoundPackage> unread(String path) {
    return Kind.of(path).stream().flatMap(kind -> unread(kind, path));
  }

  private static Stream<FoundPackage> unread(Kind kind, String path) {
    return switch (kind) {
      case CONDA, PYTHON_ARCHIVE ->
          kind.paths
              .matcher(path)
              .results()
              .map(name -> new Named(kind.type, name.group(1), name.group(2)));
      case NPM -> {
        // Other files of this name are settings of a subfolder, or test data.
        Matcher folder = NPM_FOLDER.matcher(path);
        yield folder.matches() ? Stream.of(new Named("npm", folder.group(1), "")) : Stream.empty();
      }
      case DPKG, APK, PYTHON, NPM_ARCHIVE, JAR -> Stream.of(new Unknown(path, kind.type + "/"));
    };
  }

  private static Stream<FoundPackage> orUnread(Named found, String path) {
    return found.name().isEmpty() || found.name().endsWith("/") ? unread(path) : Stream.of(found);
  }

  private static Stream<FoundPackage> npm(String path, String text) {
    try {
      JsonNode json = Json.MAPPER.readTree(text);
      return orUnread(
          new Named("npm", json.path("name").asText(""), json.path("version").asText("")), path);
    } catch (JsonProcessingException notJson) {
      return unread(path);
    }
  }

  private static Named named(
      String type, Map<String, String> fields, String name, String version, String source) {
    return new Named(
        type,
        fields.getOrDefault(name, ""),
        fields.getOrDefault(version, ""),
        fields.getOrDefault(source, "").replaceFirst(" \\(([^(]*)\\)", "@$1"));
  }

  /** The fields of each paragraph. */
  public static Stream<Map<String, String>> records(Content content) throws IOException {
    return EMPTY_LINE
        .splitAsStream(text(content))
        .filter(paragraph -> !paragraph.isBlank())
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

  private static String text(Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    content.copyTo(bytes);
    return TextFile.lenient(bytes.toByteArray());
  }
}
