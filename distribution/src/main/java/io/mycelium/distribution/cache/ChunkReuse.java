package io.mycelium.distribution.cache;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.bundle.ContentLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reuses the content that a new bundle has in common with complete ones, such as the previous
 * version. Content is shared on disk where the file system allows it, and otherwise copied. The
 * chunk lists are read when a download begins, and again at its end if other bundles were completed
 * meanwhile, so that no index of all chunks is kept in memory.
 */
final class ChunkReuse {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkReuse.class);

  private final CacheDirectory directory;
  private final Extents extents;

  ChunkReuse(CacheDirectory directory, Extents extents) {
    this.directory = directory;
    this.extents = extents;
  }

  /** Takes the wanted chunks from one bundle, and removes those that it got from the map. */
  @FunctionalInterface
  private interface Taking {
    void from(BundleFolder folder, ContentLayout layout, Map<Digest, Integer> wanted)
        throws IOException;
  }

  /**
   * Starts the draft of a bundle with the content that takes no room: hard links for whole files,
   * and shared extents for other chunks where the file system supports them.
   *
   * @return the chunks that are present, not yet verified; none if there is no draft
   */
  ChunkSet begin(ContentLayout layout, BundleFolder folder) throws IOException {
    Map<Integer, Path> same = FileReuse.find(layout, directory.bundles());
    ChunkSet none = ChunkSet.none(layout.chunkCount());
    if (same.isEmpty() && !extents.canShare()) {
      return none;
    }
    try {
      BitSet chunks = new BitSet();
      folder.link(layout, same).forEach(file -> layout.chunksOf(file).forEach(chunks::set));
      ChunkSet linked = ChunkSet.of(layout.chunkCount(), chunks);
      if (!extents.canShare()) {
        return linked;
      }
      folder.draft().content(layout).create();
      return share(layout, folder.draft(), linked);
    } catch (IOException e) {
      // The disk may be too full even for a folder; the eviction for this download frees space.
      LOG.warn("no content is deduplicated for {}: {}", layout.name(), e.toString());
      folder.dropDraft();
      return none;
    }
  }

  /**
   * Shares the storage of chunks with the complete bundles that have them.
   *
   * @param here the chunks that are already present
   * @return the chunks of {@code here} and the newly shared ones, not yet verified
   */
  ChunkSet share(ContentLayout layout, BundleFolder into, ChunkSet here) throws IOException {
    BitSet shared = new BitSet();
    here.stream().forEach(shared::set);
    ContentFiles target = into.content(layout);
    look(
        layout,
        here,
        (folder, there, wanted) -> {
          ContentFiles source = folder.content(there);
          for (ContentLayout.Span span : there.spans()) {
            Integer index = wanted.get(span.digest());
            if (index == null) {
              continue;
            }
            into.step().before("share chunk " + index);
            if (source.share(span, target, layout.span(index).offset(), extents)) {
              shared.set(index);
              wanted.remove(span.digest());
            }
          }
        });
    return ChunkSet.of(layout.chunkCount(), shared);
  }

  /** Copies into the download the chunks that complete bundles have. */
  void fill(Partial partial) throws IOException {
    look(
        partial.layout(),
        partial.verified(),
        (folder, there, wanted) -> copy(there, folder, wanted, partial));
  }

  /**
   * Deduplicates a finished download against the bundles that were completed while it ran. Each
   * file is assembled in the draft, as at the start, and replaces the original by one rename, so
   * the download keeps all of its chunks wherever this is interrupted.
   *
   * @return whether a file was replaced, and so has bytes that were not hashed on arrival
   */
  boolean unite(ContentLayout layout, BundleFolder folder) {
    boolean united = false;
    try {
      try {
        ChunkSet common = begin(layout, folder);
        List<List<ContentLayout.Span>> own = layout.ownChunks();
        for (int file = 0; file < own.size() && common.count() > 0; file++) {
          if (!own.get(file).isEmpty()
              && savesMoreThanItWrites(layout, file, common, folder)
              && putTogether(layout, file, common, folder)) {
            folder.replace(layout, file);
            united = true;
          }
        }
      } finally {
        folder.dropDraft();
      }
    } catch (IOException e) {
      LOG.warn("{} has files that could not be deduplicated: {}", layout.name(), e.toString());
    }
    return united;
  }

  private boolean savesMoreThanItWrites(
      ContentLayout layout, int file, ChunkSet common, BundleFolder folder) throws IOException {
    long shared =
        layout.chunksOf(file).stream()
            .filter(common::has)
            .mapToLong(index -> layout.span(index).lengthBytes())
            .sum();
    if (shared == 0) {
      return false;
    }
    // Content that already shares its storage saves nothing.
    ExtentCounts here = new ExtentCounts(extents.of(folder.content(layout).file(file)));
    long saved = here.add(shared, extents.of(folder.draft().content(layout).file(file)));
    return saved > layout.files().get(file) - shared;
  }

  /**
   * Completes a file of the draft with the chunks that only the download has. They are copied and
   * not shared, because btrfs frees an extent only when no file uses any part of it.
   *
   * @return false if a chunk of the download is corrupt on disk
   */
  private static boolean putTogether(
      ContentLayout layout, int file, ChunkSet common, BundleFolder folder) throws IOException {
    ContentFiles draft = folder.draft().content(layout);
    try (ChunkReader others = new ChunkReader(folder.draft(), layout);
        ChunkReader own = new ChunkReader(folder, layout);
        ContentFiles.Writer writer = draft.writer()) {
      for (int index : layout.chunksOf(file)) {
        ContentLayout.Span span = layout.span(index);
        if (common.has(index) && others.has(span)) {
          continue;
        }
        ByteBuffer bytes = own.read(span);
        if (!Digest.of(bytes.duplicate()).equals(span.digest())) {
          return false;
        }
        // This also repairs a corrupt chunk in a file that another bundle shares, as a download
        // would.
        folder.step().before("write chunk %d once more".formatted(index));
        writer.write(bytes, span.offset());
      }
    }
    folder.step().before("force file " + file);
    DurableFile.force(draft.file(file));
    return true;
  }

  private void look(ContentLayout layout, ChunkSet here, Taking taking) throws IOException {
    Map<Digest, Integer> wanted = new HashMap<>();
    here.complement().stream().forEach(index -> wanted.put(layout.span(index).digest(), index));
    for (BundleFolder folder : directory.bundles()) {
      if (wanted.isEmpty()) {
        return;
      }
      if (folder.isComplete()) {
        try {
          taking.from(folder, folder.layout(), wanted);
        } catch (IOException | IllegalArgumentException e) {
          LOG.warn(
              "nothing more of {} is used for {}: {}", folder.path(), layout.name(), e.toString());
        }
      }
    }
  }

  private static void copy(
      ContentLayout layout, BundleFolder from, Map<Digest, Integer> wanted, Partial to)
      throws IOException {
    if (layout.spans().stream().noneMatch(span -> wanted.containsKey(span.digest()))) {
      return;
    }
    try (ChunkReader reader = new ChunkReader(from, layout)) {
      for (ContentLayout.Span span : layout.spans()) {
        Integer index = wanted.get(span.digest());
        if (index != null && copy(reader, span, index, to)) {
          wanted.remove(span.digest());
        }
      }
    }
  }

  /**
   * Copies a chunk; false if it does not match its digest, in which case another bundle may have
   * it.
   */
  private static boolean copy(ChunkReader reader, ContentLayout.Span span, int index, Partial to) {
    ByteBuffer bytes;
    try {
      bytes = reader.read(span);
    } catch (IOException unreadable) {
      return false;
    }
    return to.reuse(index, bytes);
  }
}
