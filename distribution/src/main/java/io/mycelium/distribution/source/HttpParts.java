package io.mycelium.distribution.source;

import io.mycelium.distribution.delta.PieceList;
import io.mycelium.distribution.source.HttpExchange.Request;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Parts of a bundle on a web server, many with one request: the answer is {@code
 * multipart/byteranges} (RFC 9110, 14.6). A server that does not know that is asked for each part
 * on its own.
 */
final class HttpParts implements ContentParts {
  /** Servers have a limit of their own: 200 for some, and 8 KiB of header for others. */
  private static final int MAX_RANGES = 150;

  /** The lines between two parts. */
  private static final int MAX_LINES = 32;

  private static final int MAX_LINE_BYTES = 1024;
  private static final int BLOCK_BYTES = 16 << 10;

  private final HttpExchange exchange;
  private final URI bundle;
  private final @Nullable URI pieces;
  private final long contentStart;
  private boolean several = true;

  /**
   * Parts of a file.
   *
   * @param pieces the possible address of its piece list
   * @param contentStart the offset of the content in the file
   */
  HttpParts(HttpExchange exchange, URI bundle, @Nullable URI pieces, long contentStart) {
    this.exchange = exchange;
    this.bundle = bundle;
    this.pieces = pieces;
    this.contentStart = contentStart;
  }

  @Override
  public boolean readPieces(ByteArrayOutputStream file, BooleanSupplier goesOn) {
    if (pieces == null) {
      return true;
    }
    int begin = file.size();
    Map<String, String> headers =
        begin == 0 ? Map.of() : Map.of("Range", "bytes=%d-".formatted(begin));
    HttpResponse<InputStream> response = exchange.send(Request.get(pieces, headers));
    try (InputStream body = response.body()) {
      if (response.statusCode() != (begin == 0 ? 200 : 206)) {
        return true;
      }
      byte[] block = new byte[BLOCK_BYTES];
      for (int count = body.read(block); count >= 0; count = body.read(block)) {
        file.write(block, 0, count);
        if (file.size() > PieceList.MAX_BYTES || !goesOn.getAsBoolean()) {
          return file.size() > PieceList.MAX_BYTES;
        }
      }
      return true;
    } catch (IOException e) {
      throw new SourceException("%s broke off: %s".formatted(response.uri(), e), e);
    }
  }

  @Override
  public void read(List<Part> parts, byte[] target) {
    int filled = 0;
    List<Part> ranges = joined(parts);
    for (int i = 0; i < ranges.size(); i += MAX_RANGES) {
      filled = read(ranges.subList(i, Math.min(ranges.size(), i + MAX_RANGES)), target, filled);
    }
  }

  /** Parts that touch are one range: some servers would join them, and answer with another one. */
  private static List<Part> joined(List<Part> parts) {
    List<Part> joined = new ArrayList<>();
    for (Part part : parts) {
      Part last = joined.isEmpty() ? part : joined.getLast();
      if (last.offset() + last.lengthBytes() == part.offset()) {
        joined.removeLast();
        joined.add(new Part(last.offset(), last.lengthBytes() + part.lengthBytes()));
      } else {
        joined.add(part);
      }
    }
    return joined;
  }

  private int read(List<Part> parts, byte[] target, int begin) {
    try {
      if (several && parts.size() > 1) {
        several = readTogether(parts, target, begin);
      }
      int filled = begin;
      for (Part part : parts) {
        if (!several || parts.size() == 1) {
          readAlone(part, target, filled);
        }
        filled += part.lengthBytes();
      }
      return filled;
    } catch (IOException e) {
      throw new SourceException("%s broke off: %s".formatted(bundle, e), e);
    }
  }

  private void readAlone(Part part, byte[] target, int begin) throws IOException {
    HttpExchange.Answer answer = exchange.get(bundle, first(part), last(part));
    try (InputStream body = answer.body()) {
      if (answer.status() != 206) {
        throw new SourceException("%s no longer honours range requests".formatted(bundle));
      }
      fill(body, part, target, begin);
      requireEnd(body, 0);
    }
  }

  /** Whether the server has answered with these parts in this order. */
  private boolean readTogether(List<Part> parts, byte[] target, int begin) throws IOException {
    String ranges =
        parts.stream()
            .map(part -> first(part) + "-" + last(part))
            .collect(Collectors.joining(",", "bytes=", ""));
    HttpResponse<InputStream> response =
        exchange.send(Request.get(bundle, Map.of("Range", ranges)));
    String type = response.headers().firstValue("Content-Type").orElse("");
    try (InputStream body = new BufferedInputStream(response.body())) {
      if (response.statusCode() != 206
          || !type.toLowerCase(Locale.ROOT).startsWith("multipart/byteranges")) {
        return false;
      }
      int filled = begin;
      for (Part part : parts) {
        if (!HttpExchange.isRange(nextRange(body), first(part), last(part))) {
          return false;
        }
        fill(body, part, target, filled);
        filled += part.lengthBytes();
      }
      requireEnd(body, MAX_LINE_BYTES);
      return true;
    }
  }

  /** Reads the head of the next part and returns what it says of its range, if anything. */
  private String nextRange(InputStream body) throws IOException {
    String range = "";
    for (int i = 0; i < MAX_LINES; i++) {
      String line = line(body);
      if (line.isEmpty() && !range.isEmpty()) {
        return range;
      }
      int colon = line.indexOf(':');
      if (colon > 0 && line.substring(0, colon).equalsIgnoreCase("Content-Range")) {
        range = line.substring(colon + 1).strip();
      }
    }
    return "";
  }

  private String line(InputStream body) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = body.read(); next != '\n'; next = body.read()) {
      if (next < 0 || line.length() == MAX_LINE_BYTES) {
        throw new IOException("no end of a line after %d bytes".formatted(line.length()));
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  private static void fill(InputStream body, Part part, byte[] target, int begin)
      throws IOException {
    int count = body.readNBytes(target, begin, part.lengthBytes());
    if (count < part.lengthBytes()) {
      throw new IOException("%d of %d bytes".formatted(count, part.lengthBytes()));
    }
  }

  /** Reading to the end gives the connection back to the pool. */
  private void requireEnd(InputStream body, int maxMore) throws IOException {
    if (body.readNBytes(maxMore + 1).length > maxMore) {
      throw new SourceException("%s sends more than it was asked for".formatted(bundle));
    }
  }

  private long first(Part part) {
    return contentStart + part.offset();
  }

  private long last(Part part) {
    return first(part) + part.lengthBytes() - 1;
  }
}
