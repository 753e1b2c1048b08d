package io.mycelium.audit.packages;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mycelium.audit.packages.FoundPackage.Named;
import io.mycelium.audit.packages.FoundPackage.Unknown;
import io.mycelium.distribution.TextFile;
import io.mycelium.distribution.bundle.BundleFiles.Content;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Finds the Maven artifacts in jars, and in the jars inside them. A jar that is damaged or beyond a
 * limit is listed as unknown. The limits on bytes, jars and packages are for all jars together.
 */
final class JarPackages {
  private static final int MAX_DEPTH = 4;
  private static final long MAX_BYTES = 8L << 30;
  private static final int MAX_JARS = 50_000;
  private static final int MAX_PACKAGES = 200_000;
  private static final int MAX_ENTRIES = 500_000;
  private static final int MAX_POM_BYTES = 4 << 10;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final String ANY = "maven/";

  private static final Pattern POM =
      Pattern.compile("(.*/)?META-INF/maven/[^/]+/[^/]+/pom\\.properties");
  private static final Pattern BEFORE_VERSION = Pattern.compile("-(?=\\d)");

  /**
   * The start of a class's package, which is usually that of its group too. The classes of the JDK,
   * of a web application itself and of Spring Boot's launcher do not match.
   */
  private static final Pattern CLASS_GROUP =
      Pattern.compile(
          "(?![A-Z]+-INF/|jdk/|org/springframework/boot/loader/)"
              + "((?:org/apache/|org/eclipse/|com/google/|\\w+/github/|\\w{2,3}/)?[^/]+)/.*\\.class");

  private long bytesLeft = MAX_BYTES;
  private int jarsLeft = MAX_JARS;
  private int packagesLeft = MAX_PACKAGES;

  List<FoundPackage> read(String path, long bytes, Content content) throws IOException {
    return read(path, bytes, content, 1);
  }

  /** Only the directory at a jar's end lists its entries reliably, so the jar needs a file. */
  private List<FoundPackage> read(String path, long bytes, Content content, int depth)
      throws IOException {
    List<FoundPackage> unknown = List.of(new Unknown(path, ANY));
    if (--jarsLeft < 0 || depth > MAX_DEPTH || bytes > bytesLeft) {
      return unknown;
    }
    bytesLeft -= bytes;
    Path copy = Files.createTempFile("mycelium-", ".jar");
    try {
      try (OutputStream out = Files.newOutputStream(copy)) {
        content.copyTo(out);
      }
      try (ZipFile jar = new ZipFile(copy.toFile(), ISO_8859_1)) {
        return jar.size() > MAX_ENTRIES ? unknown : entries(path, jar, depth);
      } catch (ZipException | EOFException | IllegalArgumentException damaged) {
        return unknown;
      }
    } finally {
      Files.delete(copy);
    }
  }

  private List<FoundPackage> entries(String path, ZipFile jar, int depth) throws IOException {
    List<FoundPackage> found = new ArrayList<>();
    List<Named> declared = new ArrayList<>();
    Set<String> groups = new TreeSet<>();
    for (ZipEntry entry : Collections.list(jar.entries())) {
      if (jarsLeft < 0 || packagesLeft < 0) {
        found.add(new Unknown(path, ANY));
        break;
      }
      String name = entry.getName();
      Matcher group = CLASS_GROUP.matcher(name);
      if (group.matches()) {
        packagesLeft -= groups.add(group.group(1).replace('/', '.')) ? 1 : 0;
      } else if (POM.matcher(name).matches()) {
        packagesLeft--;
        declared.add(coordinates(jar, entry));
      } else if (PackageFiles.Kind.JAR.matches(name)) {
        found.addAll(
            read(path + "/" + name, entry.getSize(), out -> copy(jar, entry, out), depth + 1));
      }
    }
    found.addAll(declared);
    found.addAll(undeclared(path, declared, groups));
    return found;
  }

  /** The entries for a jar's name and classes, as far as its declared artifacts do not fit them. */
  private static List<FoundPackage> undeclared(
      String path, List<Named> declared, Set<String> groups) {
    List<FoundPackage> found = new ArrayList<>();
    String file =
        "%.255s".formatted(path.substring(path.lastIndexOf('/') + 1, path.lastIndexOf('.')));
    List<Named> guesses =
        BEFORE_VERSION
            .matcher(file)
            .results()
            .map(at -> new Named("maven", file.substring(0, at.start()), file.substring(at.end())))
            .toList();
    List<Named> names = guesses.isEmpty() ? List.of(new Named("maven", file, "")) : guesses;
    if (names.stream()
        .noneMatch(
            own -> declared.stream().anyMatch(pom -> pom.name().endsWith("/" + own.name())))) {
      found.addAll(names);
    }
    if (declared.isEmpty() && guesses.isEmpty() && !groups.isEmpty()) {
      found.add(new Unknown(path, ANY));
    } else if (groups.size() > 1) {
      // Several libraries were merged into this jar, and only some have a pom.properties.
      groups.stream()
          .filter(group -> declared.stream().noneMatch(pom -> pom.name().startsWith(group)))
          .forEach(group -> found.add(new Unknown(path, ANY + group)));
    }
    return found;
  }

  private static Named coordinates(ZipFile jar, ZipEntry entry) throws IOException {
    Properties pom = new Properties();
    try (InputStream in = jar.getInputStream(entry)) {
      byte[] text = in.readNBytes(MAX_POM_BYTES + 1);
      pom.load(new StringReader(text.length > MAX_POM_BYTES ? "" : TextFile.lenient(text)));
    }
    List<String> folders = List.of(entry.getName().split("/", -1)).reversed();
    return new Named(
        "maven",
        pom.getProperty("groupId", folders.get(2)).strip()
            + "/"
            + pom.getProperty("artifactId", folders.get(1)).strip(),
        pom.getProperty("version", "").strip());
  }

  private static void copy(ZipFile jar, ZipEntry entry, OutputStream out) throws IOException {
    try (InputStream in = jar.getInputStream(entry)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      long left = entry.getSize();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        left -= count;
        if (left < 0) {
          throw new ZipException("an entry is longer than the directory says");
        }
        out.write(buffer, 0, count);
      }
    }
  }
}
