package io.mycelium.actors.capability;

import java.math.BigDecimal;
import java.util.regex.Pattern;

/** Amounts of processors, which are counted in thousandths. */
public final class Cpus {
  /** One processor. */
  public static final int ONE = 1_000;

  /** The largest amount. */
  public static final int MAX = 4_096 * ONE;

  private static final Pattern NUMBER = Pattern.compile("\\d{1,4}|\\d{0,4}\\.\\d{1,3}");

  private Cpus() {}

  /** The thousandths in a text like {@code 1.5}; a refusal starts with {@code name}. */
  public static int parse(String name, String text) {
    int milliCpus =
        NUMBER.matcher(text).matches()
            ? new BigDecimal(text).movePointRight(3).intValueExact()
            : -1;
    if (milliCpus < 0 || milliCpus > MAX) {
      throw new IllegalArgumentException(
          "%s is '%s'; give a number from 0 to %s with up to three decimals, like 2 or 0.5"
              .formatted(name, text, text(MAX)));
    }
    return milliCpus;
  }

  /** Thousandths as {@link #parse} reads them. */
  public static String text(long milliCpus) {
    return BigDecimal.valueOf(milliCpus, 3).stripTrailingZeros().toPlainString();
  }
}
