package io.mycelium.fleet.api;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The format and the period of an export.
 *
 * @param format the form of the file
 * @param from the start of the period; null for the start of the log
 * @param to its end, included; null for the end of the log
 * @param skipArchives whether archived events are left out
 * @param sizes numbers of events after which the file must show the root, for witnesses
 * @param filter selects the lines of {@code jsonl} and {@code csv}
 */
public record ExportOrder(
    Format format,
    @Nullable Instant from,
    @Nullable Instant to,
    boolean skipArchives,
    List<Long> sizes,
    EventFilter filter) {
  /** An order without sizes or a filter. */
  public ExportOrder(
      Format format, @Nullable Instant from, @Nullable Instant to, boolean skipArchives) {
    this(format, from, to, skipArchives, List.of(), EventFilter.NONE);
  }

  /** The forms of an export. */
  public enum Format {
    /** Can be verified and replayed. */
    NATIVE("application/octet-stream"),

    /** The checkpoints and digests that a witness needs, without any event. */
    DIGESTS("application/octet-stream"),
    /** A JSON object for each event. */
    JSONL("application/jsonl"),
    /** A row for each event. */
    CSV("text/csv; charset=utf-8");

    private final String contentType;

    Format(String contentType) {
      this.contentType = contentType;
    }

    /** The format with this name, in any case. */
    public static Format named(String name) {
      return Arrays.stream(values())
          .filter(format -> format.toString().equalsIgnoreCase(name))
          .findFirst()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "format '%s' is none of native, jsonl, csv, digests".formatted(name)));
    }

    /** The format's media type. */
    public String contentType() {
      return contentType;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Refuses a period that ends before it begins. */
  public ExportOrder {
    sizes = List.copyOf(sizes);
    if (!filter.equals(EventFilter.NONE) && format != Format.JSONL && format != Format.CSV) {
      throw new IllegalArgumentException(
          "the format %s takes no filter of events; use jsonl or csv".formatted(format));
    }
    if (from != null && to != null && from.isAfter(to)) {
      throw new IllegalArgumentException(
          "the period from %s to %s ends before it begins; exchange the times".formatted(from, to));
    }
  }
}
