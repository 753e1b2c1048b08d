package io.mycelium.distribution.bundle;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The position and digest of each chunk of a bundle's content: the part of a manifest that a
 * transfer needs.
 *
 * @param root the Merkle root of the content
 * @param name the file name of the bundle without its ending, for example {@code vm-manager-1.2.0};
 *     a hint for sources that are folders or web servers, never proof of anything
 * @param spans the chunks in order, without gaps
 * @param files the length of each file that the content consists of, in order
 * @param contentBytes the length of the content, which is the sum of all spans and that of all
 *     files
 */
public record ContentLayout(
    Digest root, String name, List<Span> spans, List<Long> files, long contentBytes) {
  /**
   * One chunk.
   *
   * @param digest the SHA-256 of its bytes
   * @param offset its offset in the content
   * @param lengthBytes its length
   */
  public record Span(Digest digest, long offset, int lengthBytes) {}

  /**
   * A chunk as a manifest lists it.
   *
   * @param digest the SHA-256 of its bytes
   * @param lengthBytes its length
   */
  public record Piece(Digest digest, int lengthBytes) {}

  /** Refuses gaps, overlaps and sizes beyond the limits. */
  public ContentLayout {
    files = List.copyOf(files);
    if (!(spans instanceof EvenSpans)) {
      spans = List.copyOf(spans);
      check(spans, files, contentBytes);
    }
  }

  private static void check(List<Span> spans, List<Long> files, long contentBytes) {
    if (spans.size() > BundleLimits.MAX_CHUNKS) {
      throw new IllegalArgumentException(
          "a bundle of %d chunks, the limit is %d"
              .formatted(spans.size(), BundleLimits.MAX_CHUNKS));
    }
    long offset = 0;
    for (Span span : spans) {
      if (span.offset() != offset
          || span.lengthBytes() < 1
          || span.lengthBytes() > BundleLimits.MAX_CHUNK_BYTES) {
        throw new IllegalArgumentException(
            "chunk at %d of %d bytes: expected one at %d of 1 to %d bytes"
                .formatted(
                    span.offset(), span.lengthBytes(), offset, BundleLimits.MAX_CHUNK_BYTES));
      }
      offset += span.lengthBytes();
    }
    if (offset != contentBytes) {
      throw new IllegalArgumentException(
          "chunks add up to %d bytes, the content has %d".formatted(offset, contentBytes));
    }
    long inFiles = 0;
    for (long file : files) {
      inFiles = Math.addExact(inFiles, file);
      if (file < 0) {
        throw new IllegalArgumentException("a file of %d bytes".formatted(file));
      }
    }
    if (files.size() > BundleLimits.MAX_ENTRIES || inFiles != contentBytes) {
      throw new IllegalArgumentException(
          "%d files add up to %d bytes, the content has %d; the limit is %d files"
              .formatted(files.size(), inFiles, contentBytes, BundleLimits.MAX_ENTRIES));
    }
  }

  /** Lays the pieces out one after the other; the content is a single file. */
  public static ContentLayout of(Digest root, String name, List<Piece> pieces) {
    return of(root, name, pieces, List.of(pieces.stream().mapToLong(Piece::lengthBytes).sum()));
  }

  /** Lays the pieces out one after the other; the content is these files. */
  public static ContentLayout of(Digest root, String name, List<Piece> pieces, List<Long> files) {
    List<Span> spans = new ArrayList<>(pieces.size());
    long offset = 0;
    for (Piece piece : pieces) {
      spans.add(new Span(piece.digest(), offset, piece.lengthBytes()));
      offset += piece.lengthBytes();
    }
    return new ContentLayout(root, name, spans, files, offset);
  }

  /** A single file in any number of chunks of one length; {@code digests} must never change. */
  public static ContentLayout even(
      Digest root, String name, long sizeBytes, int chunkBytes, IntFunction<Digest> digests) {
    return new ContentLayout(
        root, name, new EvenSpans(sizeBytes, chunkBytes, digests), List.of(sizeBytes), sizeBytes);
  }

  /** Whether another release has the same content in the same files. */
  public boolean isLaidOutAs(ContentLayout other) {
    return root.equals(other.root) && spans.equals(other.spans) && files.equals(other.files);
  }

  /** The layout of a manifest's content. */
  public static ContentLayout of(Manifest manifest) {
    return of(
        manifest.root(),
        manifest.component() + "-" + manifest.declaration().bundleVersion(),
        manifest.chunks().stream()
            .map(chunk -> new Piece(chunk.digest(), chunk.lengthBytes()))
            .toList(),
        manifest.entries().stream().map(Entry::lengthBytes).toList());
  }

  /**
   * The Merkle root over each file's chunks, which is the same for the same file in another bundle.
   * Empty for a file that shares a chunk with another, and for an empty file.
   */
  public List<Optional<Digest>> fileRoots() {
    return ownChunks().stream().map(ContentLayout::rootOf).toList();
  }

  private static Optional<Digest> rootOf(List<Span> chunks) {
    return chunks.isEmpty()
        ? Optional.empty()
        : Optional.of(MerkleTree.root(chunks.stream().map(span -> span.digest().bytes()).toList()));
  }

  /** The chunks of each file; none for a file that shares one with another. */
  public List<List<Span>> ownChunks() {
    List<List<Span>> own = new ArrayList<>(files.size());
    int next = 0;
    long start = 0;
    for (long length : files) {
      long end = start + length;
      while (next < spans.size() && spans.get(next).offset() < start) {
        next++;
      }
      int first = next;
      while (next < spans.size() && end(spans.get(next)) <= end) {
        next++;
      }
      boolean alone =
          next > first && spans.get(first).offset() == start && end(spans.get(next - 1)) == end;
      own.add(alone ? spans.subList(first, next) : List.of());
      start = end;
    }
    return List.copyOf(own);
  }

  /** The indexes of a file's chunks, for a file that shares none with another. */
  public List<Integer> chunksOf(int file) {
    long start = files.stream().limit(file).mapToLong(Long::longValue).sum();
    long end = start + files.get(file);
    return IntStream.range(0, spans.size())
        .filter(index -> spans.get(index).offset() >= start && end(spans.get(index)) <= end)
        .boxed()
        .toList();
  }

  private static long end(Span span) {
    return span.offset() + span.lengthBytes();
  }

  /** The number of chunks. */
  public int chunkCount() {
    return spans.size();
  }

  /** The chunk at an index. */
  public Span span(int index) {
    return spans.get(index);
  }

  /** The length of the longest chunk, at least 1. */
  public int longestChunkBytes() {
    return spans.stream()
        .limit(spans instanceof EvenSpans ? 1 : spans.size())
        .mapToInt(Span::lengthBytes)
        .max()
        .orElse(1);
  }

  /** The total length of the given chunks. */
  public long bytesOf(ChunkSet chunks) {
    return chunks.stream().mapToLong(index -> spans.get(index).lengthBytes()).sum();
  }
}
