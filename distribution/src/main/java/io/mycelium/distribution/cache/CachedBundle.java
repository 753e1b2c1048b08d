package io.mycelium.distribution.cache;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.FullDisk;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Entry;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.cache.CacheException.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A complete bundle in the cache. */
public final class CachedBundle {
  /** The most threads that hash one bundle. */
  private static final int MAX_HASHERS = 4;

  /** The fewest bytes that justify another hashing thread. */
  private static final long BYTES_FOR_A_HASHER = 8L << 20;

  private static final int COPIED_AT_ONCE = 1 << 20;

  private final BundleFolder folder;
  private final ContentLayout layout;
  private final ContentFiles content;
  private final FreshlyVerified fresh;

  private record Rot(int chunk, String actual) {}

  CachedBundle(BundleFolder folder, ContentLayout layout, FreshlyVerified fresh) {
    this.folder = folder;
    this.layout = layout;
    this.content = folder.content(layout);
    this.fresh = fresh;
  }

  /** The layout of the content. */
  public ContentLayout layout() {
    return layout;
  }

  /** The files of its content in the order of the manifest, unverified. */
  public List<Path> contentFiles() {
    return content.files();
  }

  /** Opens a reader of the chunks. */
  ChunkReader chunks() {
    return new ChunkReader(folder, layout);
  }

  /** The signed manifest, as it was received. */
  public byte[] envelope() {
    try {
      return Files.readAllBytes(folder.envelope());
    } catch (IOException e) {
      throw new CacheException(
          Reason.IO, "cannot read the envelope of %s: %s".formatted(layout.name(), e), e);
    }
  }

  /**
   * Makes the entries available as files in a new folder. Every chunk is hashed first, unless this
   * process has just done so; the folder appears by one rename, and only if all chunks match the
   * manifest. The files are hard links into the cache and must not be written. They are copies if
   * another release has stored the same content in different files.
   *
   * @return the files in the order of the manifest
   * @throws CacheException with {@link Reason#ROTTEN} if the bytes on disk are corrupt; the bundle
   *     is then a download again that lacks the corrupt chunks
   */
  public List<Path> extract(VerifiedManifest manifest, Path target) {
    if (!manifest.manifest().root().equals(layout.root())) {
      throw new IllegalArgumentException(
          "manifest of root %s for a bundle of root %s"
              .formatted(manifest.manifest().root(), layout.root()));
    }
    return extract(manifest.manifest().entries(), target);
  }

  List<Path> extract(List<Entry> entries, Path target) {
    List<Long> lengths = entries.stream().map(Entry::lengthBytes).toList();
    if (lengths.stream().mapToLong(Long::longValue).sum() != layout.contentBytes()) {
      throw new IllegalArgumentException(
          "the entries of %s are not its content".formatted(layout.name()));
    }
    Path draft = target.resolveSibling(target.getFileName() + ".new");
    try {
      verifyUnlessFresh();
      FileTree.delete(draft);
      Files.createDirectories(draft);
      if (lengths.equals(layout.files())) {
        for (int i = 0; i < entries.size(); i++) {
          link(content.file(i), place(entries.get(i), draft));
        }
      } else {
        copy(entries, draft);
      }
      AtomicFile.rename(draft, target);
    } catch (IOException e) {
      throw new CacheException(
          Reason.IO, "cannot extract %s: %s".formatted(layout.name(), FullDisk.orText(e)), e);
    }
    return entries.stream().map(entry -> target.resolve(entry.path())).toList();
  }

  private static Path place(Entry entry, Path draft) throws IOException {
    Path file = draft.resolve(entry.path()).normalize();
    if (!file.startsWith(draft)) {
      throw new CacheException(
          Reason.IO, "entry '%s' points outside its bundle".formatted(entry.path()));
    }
    Files.createDirectories(file.resolveSibling(""));
    return file;
  }

  private static void link(Path stored, Path file) throws IOException {
    try {
      Files.createLink(file, stored);
    } catch (UnsupportedOperationException | FileSystemException e) {
      // Some file systems have no hard links, and none can link to another file system.
      Files.copy(stored, file);
    }
  }

  private void copy(List<Entry> entries, Path draft) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(COPIED_AT_ONCE);
    long position = 0;
    try (ContentFiles.Reader reader = content.reader()) {
      for (Entry entry : entries) {
        long end = position + entry.lengthBytes();
        try (OutputStream file = Files.newOutputStream(place(entry, draft))) {
          while (position < end) {
            reader.read(
                buffer.clear().limit((int) Math.min(COPIED_AT_ONCE, end - position)), position);
            file.write(buffer.array(), 0, buffer.limit());
            position += buffer.limit();
          }
        }
      }
    }
  }

  /** As {@link #verify}, unless this process has just hashed the files and none has changed. */
  public void verifyUnlessFresh() {
    try {
      if (fresh.holds(layout.root(), content.files())) {
        return;
      }
    } catch (IOException e) {
      // Hashing names the file that can't be read.
    }
    verify();
  }

  /** Hashes every chunk; a difference, or one that can't be read, is {@link Reason#ROTTEN}. */
  public void verify() {
    int hashers =
        Math.clamp(
            layout.contentBytes() / BYTES_FOR_A_HASHER,
            1,
            Math.min(MAX_HASHERS, Runtime.getRuntime().availableProcessors()));
    List<CompletableFuture<List<Rot>>> others = new ArrayList<>();
    for (int i = 1; i < hashers; i++) {
      int first = i;
      others.add(
          CompletableFuture.supplyAsync(
              () -> rotten(first, hashers),
              task -> Thread.ofPlatform().daemon().name("hash-" + first).start(task)));
    }
    List<Rot> rotten = new ArrayList<>(rotten(0, hashers));
    try {
      others.forEach(other -> rotten.addAll(other.join()));
    } catch (CompletionException e) {
      throw new CacheException(
          Reason.IO, "cannot verify %s: %s".formatted(layout.name(), e.getCause()), e);
    }
    if (!rotten.isEmpty()) {
      throw refusal(rotten);
    }
    try {
      fresh.note(layout.root(), content.files());
    } catch (IOException e) {
      throw new CacheException(Reason.IO, "cannot inspect %s: %s".formatted(layout.name(), e), e);
    }
  }

  /** The corrupt chunks among every {@code step}th one, beginning at {@code first}. */
  private List<Rot> rotten(int first, int step) {
    List<Rot> rotten = new ArrayList<>();
    try (ChunkReader reader = chunks()) {
      for (int i = first; i < layout.chunkCount(); i += step) {
        int chunk = i;
        reader.rot(layout.span(i)).ifPresent(actual -> rotten.add(new Rot(chunk, actual)));
      }
    } catch (IOException e) {
      throw new CacheException(Reason.IO, "cannot read %s: %s".formatted(layout.name(), e), e);
    }
    return rotten;
  }

  private CacheException refusal(List<Rot> rotten) {
    try {
      folder.markSuspect(layout.chunkCount());
    } catch (IOException e) {
      throw new CacheException(Reason.IO, "cannot mark %s as suspect".formatted(layout.name()), e);
    }
    rotten.sort(Comparator.comparingInt(Rot::chunk));
    Rot first = rotten.getFirst();
    return new CacheException(
        Reason.ROTTEN,
        ("%s is corrupt on disk, chunk %d: expected=%s, actual=%s%s; fetch it again, only"
                + " the corrupt chunks are transferred")
            .formatted(
                layout.name(),
                first.chunk(),
                layout.span(first.chunk()).digest(),
                first.actual(),
                rotten.size() > 1 ? " and %d more".formatted(rotten.size() - 1) : ""));
  }
}
