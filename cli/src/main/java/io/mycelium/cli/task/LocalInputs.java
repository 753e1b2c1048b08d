package io.mycelium.cli.task;

import io.mycelium.api.FileLists;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The local files that become the inputs of a task, by the names that the task sees. */
public record LocalInputs(SortedMap<String, Path> files) {
  /** Checks these files and folders, and uploads them with progress. */
  public static List<NamedFile> upload(List<Path> paths, ApiClient client, PrintWriter progress) {
    return of(paths).upload(client, progress);
  }

  List<NamedFile> upload(ApiClient client, PrintWriter progress) {
    return files.isEmpty()
        ? List.of()
        : ProgressLines.during(progress, "", status -> upload(new FileTransfers(client), status));
  }

  /**
   * Checks these files and folders without reading them. A file keeps its last name, and the files
   * of a folder their paths from that folder's name on. Links are followed, and the records of
   * fetches are left out.
   */
  static LocalInputs of(List<Path> paths) {
    SortedMap<String, Path> files = new TreeMap<>();
    for (Path path : paths) {
      try {
        add(path, files);
      } catch (IOException e) {
        throw unreadable(path, e);
      } catch (UncheckedIOException e) {
        throw unreadable(path, e.getCause());
      }
    }
    try {
      FileLists.check(files.keySet());
    } catch (IllegalArgumentException e) {
      throw new RefusedException("--file: " + e.getMessage(), e);
    }
    return new LocalInputs(files);
  }

  private static void add(Path path, Map<String, Path> files) throws IOException {
    if (path.toString().isEmpty()) {
      throw new RefusedException("--file is empty; name a file or a folder");
    }
    Path top = top(path);
    List<Path> found;
    try (Stream<Path> all =
        Files.find(
            path,
            Integer.MAX_VALUE,
            (file, is) ->
                !is.isDirectory() && (file.equals(path) || !file.endsWith(FetchRecord.NAME)),
            FileVisitOption.FOLLOW_LINKS)) {
      found = all.limit(FileLists.MAX_FILES + 1L).toList();
    }
    if (found.isEmpty()) {
      throw new RefusedException(
          "the folder %s has no files; leave out its --file".formatted(path));
    }
    for (Path file : found) {
      FileTransfers.check(file);
      Path name =
          file.getNameCount() == path.getNameCount()
              ? top
              : top.resolve(file.subpath(path.getNameCount(), file.getNameCount()));
      Path other = files.putIfAbsent(name.toString(), file);
      if (other != null && !Files.isSameFile(other, file)) {
        throw new RefusedException(
            "%s and %s would both be the input '%s'; rename one, or give the folders that hold them"
                .formatted(other, file, name));
      }
    }
  }

  /** The name of a file or a folder among the inputs. */
  static Path top(Path path) {
    return Objects.requireNonNullElse(path.toAbsolutePath().normalize().getFileName(), path);
  }

  static RefusedException unreadable(Path path, @Nullable IOException cause) {
    String why =
        cause instanceof FileSystemLoopException loop
            ? "the link %s leads to a folder that holds it; remove the link"
                .formatted(loop.getFile())
            : RefusedException.reason(Objects.requireNonNull(cause));
    return new RefusedException("%s can't be read: %s".formatted(path, why), cause);
  }

  /** Uploads the content that the fleet lacks. */
  List<NamedFile> upload(FileTransfers transfers, Consumer<String> status) {
    List<String> names = List.copyOf(files.keySet());
    List<FileTransfers.Stored> stored =
        transfers.uploadAll(
            List.copyOf(files.values()),
            index -> new TransferProgress(status, names.get(index), index, names.size()));
    return transfers.pack(
        IntStream.range(0, names.size())
            .mapToObj(index -> stored.get(index).named(names.get(index)))
            .toList());
  }
}
