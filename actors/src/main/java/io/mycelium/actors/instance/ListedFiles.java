package io.mycelium.actors.instance;

import io.mycelium.api.FileLists;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and writes the {@linkplain FileLists lists} among the files of a task. Calls block. */
public final class ListedFiles {
  private ListedFiles() {}

  /** Whether one of the files is a list. */
  public static boolean hasList(List<TaskFile> files) {
    return files.stream().anyMatch(file -> FileLists.isList(file.name()));
  }

  /** See {@link FileLists#expand}; also throws the failures of the store. */
  public static List<TaskFile> expand(List<TaskFile> packed, Function<StoredFile, byte[]> read) {
    return hasList(packed)
        ? files(FileLists.expand(entries(packed), list -> read.apply(TaskFile.of(list).content())))
        : packed;
  }

  /**
   * The files in each list that still exists, and then the given ones. Throws the failure of the
   * store if it can't tell whether a list exists.
   */
  public static List<TaskFile> reachable(List<TaskFile> packed, Function<StoredFile, byte[]> read) {
    List<TaskFile> all = new ArrayList<>();
    for (TaskFile file : packed) {
      try {
        all.addAll(FileLists.isList(file.name()) ? expand(List.of(file), read) : List.of());
      } catch (IllegalArgumentException _) {
        // No task could run with a malformed list.
      } catch (FileStoreException e) {
        // A list expires together with its files.
        if (e.reason() != FileStoreException.Reason.ABSENT) {
          throw e;
        }
      }
    }
    all.addAll(packed);
    return all;
  }

  /** See {@link FileLists#pack}. */
  public static List<TaskFile> pack(List<TaskFile> files, int room, Consumer<byte[]> store) {
    return files(
        FileLists.pack(
            entries(files),
            room,
            list -> {
              store.accept(list);
              return TaskFile.of("", InlineFiles.identify(list)).entry();
            }));
  }

  /** Starts the retention of the files and of those in their lists anew, and so checks them. */
  public static void keep(List<TaskFile> packed, FileStore store) {
    store.keepAll(
        TaskFile.contents(
            Stream.concat(packed.stream(), expand(packed, store::read).stream()).toList()));
  }

  /** The files as entries of a list. */
  public static List<FileLists.Entry> entries(List<TaskFile> files) {
    return files.stream().map(TaskFile::entry).toList();
  }

  /** The files of a list's entries. */
  public static List<TaskFile> files(List<FileLists.Entry> entries) {
    return entries.stream().map(TaskFile::of).toList();
  }
}
