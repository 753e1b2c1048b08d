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
 * Takes from complete bundles what a new one has too, for example from the version before. What the
 * disk can have once for both is shared, the rest is copied. The chunk lists are read when a
 * download begins, and when it ends after others have, so that no index of all chunks is kept in
 * memory.
 */
final class ChunkReuse {
  private static final Logger LOG = LoggerFactory.getLogger(ChunkReuse.class);

  private final CacheDirectory directory;
  private final Extents extents;

  ChunkReuse(CacheDirectory directory, Extents extents) {
    this.directory = directory;
    this.extents = extents;
  }

  /** Takes from a bundle what is wanted of it, and out of the map what it has got. */
  @FunctionalInterface
  private interface Taking {
    void from(BundleFolder folder, ContentLayout layout, Map<Digest, Integer> wanted)
        throws IOException;
  }

  /**
   * Begins the draft of a bundle with all that takes no room: files by links, and chunks in other
   * files where the disk shares them.
   *
   * @return what is there if it has not rotted: nothing was hashed; none if there is no draft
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
      // A disk on which no folder has room any more: what is deleted for the download makes some.
      LOG.warn("no content is deduplicated for {}: {}", layout.name(), e.toString());
      folder.dropDraft();
      return none;
    }
  }

  /**
   * Lets chunks lie where complete bundles have them.
   *
   * @param here what need not be looked for
   * @return the same with what is there now if it has not rotted: nothing was hashed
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

  /** Writes into the download what complete bundles have of it. */
  void fill(Partial partial) throws IOException {
    look(
        partial.layout(),
        partial.verified(),
        (folder, there, wanted) -> copy(there, folder, wanted, partial));
  }

  /**
   * Lets a download of which all is there have once with complete bundles what came while they came
   * too. A file is put together out of sight, as at the beginning, and takes the place of its like
   * by one rename: whenever this ends, the download has all of its chunks.
   *
   * @return whether it has files now that were not hashed as they came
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
    // What lies at one place already saves nothing.
    ExtentCounts here = new ExtentCounts(extents.of(folder.content(layout).file(file)));
    long saved = here.add(shared, extents.of(folder.draft().content(layout).file(file)));
    return saved > layout.files().get(file) - shared;
  }

  /**
   * Completes a file of the draft with what only the download has. That is written anew and not
   * left where it lies: btrfs frees what was written in one go only when nobody has any of it.
   *
   * @return false if the disk has changed what the download wrote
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
        // What has rotted in a file of another bundle is mended there, as by a download.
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

  /** Whether it was there as the digest says; if not, another bundle may have it. */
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
