package io.mycelium.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The version and a digest of each first-party component of a built checkout. It uses only the JDK,
 * so that {@code java ComponentDigests.java CHECKOUT FILE} records a release.
 *
 * <p>No output of the compiler goes into a digest: the project's jars count by their sources, and
 * libraries by their file names, which hold their versions.
 */
final class ComponentDigests {
  private static final Pattern VERSION = Pattern.compile("\"version\": \"([^\"]+)\"");
  private static final Pattern JAR = Pattern.compile("lib/(.+?)-\\d.*\\.jar");

  /** They describe the build. */
  private static final Set<String> REPORTS =
      Set.of("pins.json", "provenance.intoto.json", "sbom.cdx.json");

  private ComponentDigests() {}

  public static void main(String[] arguments) throws IOException, NoSuchAlgorithmException {
    Files.write(Path.of(arguments[1]), of(Path.of(arguments[0])));
  }

  /** A line {@code NAME VERSION DIGEST} for each component but the authors' template. */
  static List<String> of(Path checkout) throws IOException, NoSuchAlgorithmException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> folders = Files.list(checkout.resolve("components"))) {
      for (Path folder : folders.filter(each -> !each.endsWith("template")).sorted().toList()) {
        for (Path bundle : List.of(folder.resolve("target/bundle"), folder.resolve("bundle"))) {
          if (Files.isDirectory(bundle)) {
            lines.add(line(folder, bundle));
          }
        }
      }
    }
    return lines;
  }

  private static String line(Path folder, Path bundle)
      throws IOException, NoSuchAlgorithmException {
    String declaration = Files.readString(bundle.resolve("declaration.json"));
    Matcher version = VERSION.matcher(declaration);
    if (!version.find()) {
      throw new IOException(bundle + " declares no version");
    }
    List<String> parts = new ArrayList<>(List.of(declaration));
    for (Map.Entry<String, Path> file : filesIn(bundle.resolve("content")).entrySet()) {
      Matcher jar = JAR.matcher(file.getKey());
      if (jar.matches()) {
        parts.add(file.getKey());
        for (var source : filesIn(folder.resolveSibling(jar.group(1) + "/src/main")).entrySet()) {
          parts.add(source.getKey() + " " + digest(Files.readAllBytes(source.getValue())));
        }
      } else if (!REPORTS.contains(file.getKey())) {
        parts.add(file.getKey() + " " + digest(Files.readAllBytes(file.getValue())));
      }
    }
    String digest = digest(String.join("\n", parts).getBytes(UTF_8));
    return "%s %s %s".formatted(folder.getFileName(), version.group(1), digest);
  }

  /** By their relative paths; none if there is no such folder. */
  private static Map<String, Path> filesIn(Path folder) throws IOException {
    Map<String, Path> files = new TreeMap<>();
    try (Stream<Path> found = Files.isDirectory(folder) ? Files.walk(folder) : Stream.empty()) {
      found
          .filter(Files::isRegularFile)
          .forEach(file -> files.put(folder.relativize(file).toString(), file));
    }
    return files;
  }

  private static String digest(byte[] bytes) throws NoSuchAlgorithmException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }
}
