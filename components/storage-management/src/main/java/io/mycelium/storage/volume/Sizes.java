package io.mycelium.storage.volume;

import io.mycelium.storage.volume.VolumeException.Reason;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The sizes of volumes, which are whole MiB. */
public final class Sizes {
  public static final int MIB = 1 << 20;
  public static final long MAX_BYTES = 16L << 40;

  private static final Pattern SIZE =
      Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) *(?:b|([kmgt])(?:ib?)?)?");

  private Sizes() {}

  /** Reads bytes, or a number with a binary unit. */
  public static long parse(String text) {
    Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw new VolumeException(
          Reason.INVALID,
          "the size '%.40s' must be a number with MiB, GiB or TiB, such as 10GiB".formatted(text));
    }
    int shift = size.group(2) == null ? 0 : 10 * ("kmgt".indexOf(size.group(2)) + 1);
    BigDecimal bytes = new BigDecimal(size.group(1)).multiply(BigDecimal.valueOf(1L << shift));
    if (bytes.compareTo(BigDecimal.valueOf(MIB)) < 0
        || bytes.compareTo(BigDecimal.valueOf(MAX_BYTES)) > 0) {
      throw outOfRange(text);
    }
    return bytes.setScale(0, RoundingMode.UP).longValue();
  }

  /** Rounds up to whole MiB. */
  public static long rounded(long bytes) {
    if (bytes < 1 || bytes > MAX_BYTES) {
      throw outOfRange(bytes + " bytes");
    }
    return Math.ceilDiv(bytes, MIB) * MIB;
  }

  private static VolumeException outOfRange(String size) {
    return new VolumeException(
        Reason.OUT_OF_RANGE, "the size '%s' must be from 1 MiB to 16 TiB".formatted(size));
  }

  /** For people; rounds down to whole MiB. */
  public static String text(long bytes) {
    return bytes > 0 && bytes % (1 << 30) == 0 ? (bytes >> 30) + " GiB" : (bytes >> 20) + " MiB";
  }
}
