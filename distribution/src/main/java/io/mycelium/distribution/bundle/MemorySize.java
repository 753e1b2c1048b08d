package io.mycelium.distribution.bundle;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the sizes that people write. Units mean what they mean in {@code mycelium.conf}. */
public final class MemorySize {
  private static final Pattern SHAPE =
      Pattern.compile(
          "\\+?((?:\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(?:e\\d{1,2})?)\\s*([a-z]*)");

  /** The decimal and the binary prefix of each power, from the first. */
  private static final List<String> PREFIXES =
      List.of("kilo kibi", "mega mebi", "giga gibi", "tera tebi", "peta pebi", "exa exbi");

  private MemorySize() {}

  /**
   * Reads a number of bytes with an optional unit, in any case. {@code M}, {@code Mi} and {@code
   * MiB} are powers of 1,024, and {@code MB} is a power of 1,000. A part of a byte is dropped.
   */
  public static long parse(String text) {
    Matcher size = SHAPE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw unlike(text);
    }
    BigDecimal bytes = new BigDecimal(size.group(1)).multiply(unit(size.group(2), text));
    if (bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
      throw new IllegalArgumentException("'%s' is not below 8 EiB".formatted(Names.shorten(text)));
    }
    return bytes.longValue();
  }

  /** The exact size, in MiB if that is a whole number. Stored digests of tasks depend on it. */
  public static String text(long bytes) {
    return bytes % (1 << 20) == 0 ? (bytes >> 20) + "MiB" : Long.toString(bytes);
  }

  private static BigDecimal unit(String unit, String text) {
    if (unit.matches("b?|bytes?")) {
      return BigDecimal.ONE;
    }
    for (int power = 1; power <= PREFIXES.size(); power++) {
      String[] prefix = PREFIXES.get(power - 1).split(" ", 2);
      char letter = prefix[0].charAt(0);
      if (unit.matches(letter + "b|" + prefix[0] + "bytes?")) {
        return BigDecimal.valueOf(1_000).pow(power);
      }
      if (unit.matches(letter + "(ib?)?|" + prefix[1] + "bytes?")) {
        return BigDecimal.valueOf(1_024).pow(power);
      }
    }
    throw unlike(text);
  }

  private static IllegalArgumentException unlike(String text) {
    return new IllegalArgumentException(
        "'%s' is not like 64 MiB, 512M, 1.5 GiB or 67108864".formatted(Names.shorten(text)));
  }
}
