package io.mycelium.audit.packages;

import java.util.Optional;

/**
 * The entry of an SBOM for a file whose libraries are not all known. It is a package URL, so that
 * exports and members of any version pass it on.
 */
public final class Unidentified {
  private static final String START = "pkg:generic/unidentified?file_name=";
  private static final String PREFIX = "&prefix=";

  /** Package URLs travel in the URLs of requests. */
  private static final int MAX_PART_LENGTH = 100;

  private Unidentified() {}

  /**
   * The entry for a file.
   *
   * @param prefix how the libraries that it may hold begin, such as {@code npm/}; empty for any
   */
  public static String purl(String file, String prefix) {
    return START
        + plain(file.substring(Math.max(0, file.length() - MAX_PART_LENGTH)))
        + PREFIX
        + plain(prefix.substring(0, Math.min(prefix.length(), MAX_PART_LENGTH)));
  }

  /** The prefix of such an entry; empty for any other package URL. */
  public static Optional<String> prefixOf(String purl) {
    return purl.startsWith(START) && purl.contains(PREFIX)
        ? Optional.of(purl.substring(purl.indexOf(PREFIX) + PREFIX.length()))
        : Optional.empty();
  }

  /** Escapes would make the text many times as long. */
  private static String plain(String text) {
    return text.replaceAll("[^\\w./-]", "_");
  }
}
