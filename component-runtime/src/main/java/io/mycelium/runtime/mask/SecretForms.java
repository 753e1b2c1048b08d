package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The forms in which programs commonly print a value. Its strings have a character per byte. */
final class SecretForms {
  private static final String CONTROLS = "\007\b\t\013\f\r\033";
  private static final String CONTROL_LETTERS = "abtvfrE";

  /** For each byte, 1 if it {@linkplain #counts counts}, so that a scan needs no branch. */
  private static final byte[] COUNTS = new byte[256];

  static {
    for (int each = 0; each < COUNTS.length; each++) {
      boolean isQuoting = each == '\'' || each == '"' || each == '\\' || each == '$';
      COUNTS[each] = (byte) (each == '\n' || (each > ' ' && !isQuoting) ? 1 : 0);
    }
  }

  private SecretForms() {}

  /**
   * Whether a byte is compared. Quotes, backslashes, dollar signs and blanks are not, since shells
   * and JSON add and remove them in many ways.
   */
  static boolean counts(byte each) {
    return COUNTS[each & 0xff] == 1;
  }

  /** The bytes that {@linkplain #counts count}. */
  static byte[] compared(byte[] text) {
    byte[] kept = new byte[text.length];
    int length = 0;
    for (byte each : text) {
      kept[length] = each;
      length += COUNTS[each & 0xff];
    }
    return Arrays.copyOf(kept, length);
  }

  /** The compared bytes of each form. Each line of the value stands alone, as it does in a log. */
  static Stream<byte[]> of(byte[] value) {
    String whole = new String(value, ISO_8859_1).strip();
    return ofAll(Stream.concat(Stream.of(whole), whole.lines().flatMap(SecretParts::of)));
  }

  /** The same for only the {@linkplain SecretParts#credentials credentials} in a value. */
  static Stream<byte[]> ofCredentials(byte[] value) {
    return ofAll(SecretParts.credentials(new String(value, ISO_8859_1)));
  }

  /** The same without the values within a line. */
  static Stream<byte[]> ofWhole(byte[] value) {
    return ofAll(Stream.of(new String(value, ISO_8859_1)));
  }

  private static Stream<byte[]> ofAll(Stream<String> values) {
    return values
        .flatMap(SecretForms::ofValue)
        .distinct()
        .map(form -> compared(form.getBytes(ISO_8859_1)));
  }

  private static Stream<String> ofValue(String value) {
    Stream<String> lines =
        value
            .lines()
            // A shell splits an unquoted value at its tabs before it quotes the words.
            .flatMap(line -> Stream.of(line, line.replace('\t', ' ')))
            .distinct()
            .flatMap(SecretForms::ofLine);
    byte[] bytes = value.getBytes(ISO_8859_1);
    return Stream.concat(lines, IntStream.range(0, 3).mapToObj(lead -> inBase64(bytes, lead)));
  }

  private static Stream<String> ofLine(String line) {
    String inForm = URLEncoder.encode(line, ISO_8859_1);
    String strict = inForm.replace("*", "%2A").replace("%7E", "~");
    String inUrl = strict.replace("+", "%20");
    String text = new String(line.getBytes(ISO_8859_1), UTF_8);
    return Stream.of(
        line,
        escaped(line, 0x7f),
        escaped(line, 0xff),
        inAscii(text, "\b\t\f", 'u', 4),
        inAscii(line, "\t", 'x', 2),
        inForm,
        strict,
        inUrl,
        inUrl.replace("%2F", "/"),
        decoded(line, UTF_8),
        decoded(line, US_ASCII));
  }

  /** As a log has it, which replaces invalid bytes. Quoting may make all but ASCII invalid. */
  private static String decoded(String line, Charset charset) {
    return new String(new String(line.getBytes(ISO_8859_1), charset).getBytes(UTF_8), ISO_8859_1);
  }

  /** As within Bash's {@code $'...'}; the locale decides which bytes are printable. */
  private static String escaped(String line, int lastPrintable) {
    return line.chars()
        .mapToObj(
            each -> {
              if (each >= ' ' && each != 0x7f && each <= lastPrintable) {
                return Character.toString(each);
              }
              int named = CONTROLS.indexOf(each);
              return named < 0 ? "\\%03o".formatted(each) : "\\" + CONTROL_LETTERS.charAt(named);
            })
        .collect(Collectors.joining());
  }

  /** As JSON and Python's bytes: each other character is a letter and hexadecimal digits. */
  private static String inAscii(String line, String namedControls, char letter, int digits) {
    StringBuilder ascii = new StringBuilder();
    for (int at = 0; at < line.length(); at++) {
      char each = line.charAt(at);
      if (each >= ' ' && each < 0x7f) {
        ascii.append(each);
      } else if (namedControls.indexOf(each) >= 0) {
        ascii.append('\\').append(CONTROL_LETTERS.charAt(CONTROLS.indexOf(each)));
      } else {
        ascii.append('\\').append(letter).append(HexFormat.of().toHexDigits(each, digits));
      }
    }
    return ascii.toString();
  }

  /** The characters that depend on the value alone if {@code lead} other bytes come before it. */
  private static String inBase64(byte[] value, int lead) {
    byte[] shifted = new byte[lead + value.length];
    System.arraycopy(value, 0, shifted, lead, value.length);
    int end = shifted.length * 4 / 3;
    return Base64.getEncoder()
        .encodeToString(shifted)
        .substring(Math.min(Math.ceilDiv(lead * 4, 3), end), end);
  }
}
