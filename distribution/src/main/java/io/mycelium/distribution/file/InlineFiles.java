package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads and stores the files that are small enough to travel inside of messages, in groups. */
public final class InlineFiles {
  /** The largest such file, which is as large as the input of a task. */
  public static final int MAX_BYTES = 64 << 10;

  private static final int MAX_GROUP_BYTES = 256 << 10;
  private static final int MAX_GROUP_FILES = 256;

  private InlineFiles() {}

  /** Whether a file is small enough. */
  public static boolean fits(StoredFile file) {
    return file.sizeBytes() <= MAX_BYTES;
  }

  /** The digest and size of this content. */
  public static StoredFile identify(byte[] content) {
    return new StoredFile(Digest.of(content), content.length);
  }

  /** The files that fit, in their order, as groups for one message each. */
  public static List<List<StoredFile>> groups(Collection<StoredFile> files) {
    List<List<StoredFile>> groups = new ArrayList<>();
    long bytes = 0;
    for (StoredFile file : files.stream().filter(InlineFiles::fits).toList()) {
      bytes += file.sizeBytes();
      if (groups.isEmpty()
          || bytes > MAX_GROUP_BYTES
          || groups.getLast().size() == MAX_GROUP_FILES) {
        groups.add(new ArrayList<>());
        bytes = file.sizeBytes();
      }
      groups.getLast().add(file);
    }
    return groups;
  }

  /** The verified content of a file that fits; empty if the folder has no readable, sound copy. */
  public static Optional<byte[]> read(FileFolder folder, StoredFile file) {
    Path path = folder.path(file.digest());
    if (!fits(file) || !Files.exists(path)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(path, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.of(in.readNBytes((int) file.sizeBytes() + 1))
          .filter(content -> identify(content).equals(file));
    } catch (IOException _) {
      // Callers then use the transfer of a single file, which reports the failure.
      return Optional.empty();
    }
  }

  /** Stores or renews these contents, forces them to disk together, and returns each file once. */
  public static List<StoredFile> store(FileFolder folder, List<byte[]> contents, long keptAtMs) {
    Set<StoredFile> files = new LinkedHashSet<>();
    List<FileDraft> drafts = new ArrayList<>();
    try (Closeable _ = () -> close(drafts)) {
      List<FileFolder.Verified> written = new ArrayList<>();
      for (byte[] content : contents) {
        StoredFile file = identify(content);
        if (files.add(file)
            && (read(folder, file).isEmpty() || folder.renew(file.digest(), keptAtMs).isEmpty())) {
          drafts.add(new FileDraft(folder, folder.newDraft(), content.length));
          drafts.getLast().append(content, content.length);
          written.add(drafts.getLast().finish(file, keptAtMs));
        }
      }
      folder.commit(written);
      return List.copyOf(files);
    } catch (IOException e) {
      throw FileStoreException.io("store a group of %d files".formatted(contents.size()), e);
    }
  }

  /** Closes all drafts, also after a failure, since each holds room. */
  private static void close(List<FileDraft> drafts) throws IOException {
    IOException failure = null;
    for (FileDraft draft : drafts) {
      try {
        draft.close();
      } catch (IOException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
