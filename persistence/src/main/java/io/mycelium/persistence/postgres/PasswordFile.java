package io.mycelium.persistence.postgres;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Looks a password up in {@code ~/.pgpass}, or in the file that {@code PGPASSFILE} names. */
final class PasswordFile {
  private static final String FIELD = "((?:[^:\\\\]|\\\\.)*+)";
  private static final Pattern LINE =
      Pattern.compile(String.join(":", Collections.nCopies(5, FIELD)));

  private PasswordFile() {}

  /**
   * The password of the first host that has one. As in libpq, a file that others may read has none.
   */
  static Optional<String> find(PostgresAddress address, Map<String, String> environment) {
    List<Matcher> lines =
        Optional.ofNullable(environment.get("PGPASSFILE"))
            .map(Path::of)
            .or(
                () ->
                    Optional.ofNullable(environment.get("HOME"))
                        .map(home -> Path.of(home, ".pgpass")))
            .map(PasswordFile::read)
            .orElse("")
            .lines()
            .map(LINE::matcher)
            .filter(Matcher::lookingAt)
            .toList();
    return address.contactPoints().stream()
        .flatMap(point -> lines.stream().filter(line -> matches(line, point, address)))
        .findFirst()
        .map(line -> unescaped(line.group(5)));
  }

  private static String read(Path file) {
    try {
      boolean isPrivate =
          PosixFilePermissions.toString(Files.getPosixFilePermissions(file)).endsWith("------");
      return isPrivate
          ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "")
          : "";
    } catch (IOException missing) {
      return "";
    }
  }

  private static boolean matches(Matcher line, String contactPoint, PostgresAddress address) {
    int colon = contactPoint.lastIndexOf(':');
    List<String> wanted =
        List.of(
            contactPoint.substring(0, colon).replaceAll("[\\[\\]]", ""),
            contactPoint.substring(colon + 1),
            address.database(),
            address.user());
    return IntStream.range(0, wanted.size())
        .allMatch(
            i ->
                line.group(i + 1).equals("*")
                    || unescaped(line.group(i + 1)).equals(wanted.get(i)));
  }

  private static String unescaped(String field) {
    return field.replaceAll("\\\\(.)", "$1");
  }
}
