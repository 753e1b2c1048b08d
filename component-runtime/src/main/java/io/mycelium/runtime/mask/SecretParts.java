package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The values within a secret that is a file of settings or an address, which a program is likely to
 * use alone. Some are credentials, and others as harmless as {@code localhost}.
 */
final class SecretParts {
  /** Shorter values in a file of settings are mostly ordinary words and numbers. */
  private static final int MIN_PART_BYTES = 8;

  /** A setting, and a quoted one as in JSON; each with its name and its value. */
  private static final List<Pattern> SETTINGS =
      List.of(
          Pattern.compile(
              "(?s)^\\s*+(?:(?:export|-)\\s++)?([\\w.-]++)\\s*+(?:=|:\\s)\\s*+['\"]?+(.*?)['\"]?(?:\\s+#.*)?$"),
          Pattern.compile("([\\w.-]{0,64}+)\"\\s*+:\\s*+\"((?:[^\"\\\\]++|\\\\.)*+)\""));

  /** The name of a list in YAML, and an item of it that is one word. */
  private static final Pattern HEADING = Pattern.compile("\\s*+([\\w.-]++):\\s*+");

  private static final Pattern ITEM =
      Pattern.compile("^\\s*+-\\s++['\"]?+([^\\s=]*?[^\\s=:])['\"]?\\s*+$");

  private static final Pattern PASSWORD = Pattern.compile("://[^/:@\\s]*+:([^/\\s]+)@");

  /** The path of an address with a word that is long enough for a token. */
  private static final Pattern PATH =
      Pattern.compile("https?://[^/\\s]++(?=[^\\s\"']*?[\\w-]{12})(/[^\\s\"']++)");

  /**
   * A comment, a heading, an item of a list, the marker of a key, punctuation, or a field of JSON
   * without a string.
   */
  private static final Pattern STRUCTURE =
      Pattern.compile(
          "\\s*+([#;].*\\s.*|\\[.*]|- .*|-----.*|.*[:{\\[]|\\W*|\"[^\"]*\"\\s*:[^\"]*)\\s*");

  /** Wider than the names of {@link Credentials}, since the whole file is known to be secret. */
  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(?i).*(pass|secret|credential).*|.*(pwd?|token|key|auth|authorization|login|salt|pin|cookie)s?[\\d_]*");

  /** The names of values that may look generated, and give no access. */
  private static final Pattern PUBLIC_NAME =
      Pattern.compile("(?i).*(host|server|user|name|email|region|bucket|database|model|version)s?");

  private static final Pattern PERCENT = Pattern.compile("%(\\p{XDigit}{2})");

  private record Part(String text, boolean isCredential) {}

  private SecretParts() {}

  /** The longer values within a line. */
  static Stream<String> of(String line) {
    return texts(parts("", line));
  }

  /** The lines and values of a secret that may give access. A single line always does. */
  static Stream<String> credentials(String secret) {
    List<String> lines = secret.strip().lines().toList();
    List<String> found = new ArrayList<>();
    String list = "";
    for (String line : lines) {
      Matcher heading = HEADING.matcher(line);
      if (heading.matches()) {
        list = heading.group(1);
      }
      if (lines.size() == 1 || !isHarmless(list, line)) {
        found.add(line);
      }
      texts(parts(list, line).filter(Part::isCredential)).forEach(found::add);
    }
    return found.stream();
  }

  private static boolean isHarmless(String list, String line) {
    if (parts(list, line).anyMatch(Part::isCredential)) {
      return false;
    }
    // Padded Base64 reads like a setting without a value.
    return parts(list, line).anyMatch(part -> !part.text().matches("=*"))
        || (!Credentials.looksGenerated(line)
            && (line.strip().length() < MIN_PART_BYTES
                || STRUCTURE.matcher(line).matches()
                || line.matches("[A-Z_]+=")));
  }

  /** {@code list} is the name by which the line is judged if it is an item. */
  private static Stream<Part> parts(String list, String line) {
    return Stream.of(
            ITEM.matcher(line)
                .results()
                .map(item -> new Part(item.group(1), isCredential(list, item.group(1)))),
            SETTINGS.stream()
                .flatMap(pattern -> pattern.matcher(line).results())
                .map(is -> new Part(is.group(2), isCredential(is.group(1), is.group(2)))),
            PASSWORD.matcher(line).results().map(is -> new Part(is.group(1), true)),
            PATH.matcher(line)
                .results()
                .map(is -> new Part(is.group(1), Credentials.looksGenerated(is.group(1)))))
        .flatMap(parts -> parts);
  }

  private static boolean isCredential(String name, String value) {
    return SECRET_NAME.matcher(name).matches()
        || PASSWORD.matcher(value).find()
        || (Credentials.looksGenerated(value) && !PUBLIC_NAME.matcher(name).matches());
  }

  private static Stream<String> texts(Stream<Part> parts) {
    return parts
        .map(part -> part.text().replace("\\n", "\n"))
        .flatMap(part -> Stream.of(part, fromUrl(part)).distinct())
        .filter(part -> SecretForms.compared(part.getBytes(ISO_8859_1)).length >= MIN_PART_BYTES);
  }

  private static String fromUrl(String part) {
    return PERCENT
        .matcher(part)
        .replaceAll(
            found ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(found.group(1)))));
  }
}
