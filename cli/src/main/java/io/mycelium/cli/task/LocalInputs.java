package io.mycelium.cli.task;

import io.mycelium.api.FileLists;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.LikelySecrets;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
   * Checks these files and folders without hashing them. A file keeps its last name, and the files
   * of a folder their paths from that folder's name on. Links are followed, and ignored files and
   * the records of fetches are left out. A likely secret is refused unless it is named itself.
   */
  static LocalInputs of(List<Path> paths) {
    SortedMap<String, Path> files = new TreeMap<>();
    Set<Path> named = paths.stream().map(LocalInputs::whole).collect(Collectors.toSet());
    for (Path path : paths) {
      try {
        add(path, named, files);
      } catch (IOException e) {
        throw unreadable(path, e);
      }
    }
    try {
      FileLists.check(files.keySet());
    } catch (IllegalArgumentException e) {
      throw new RefusedException("--file: " + e.getMessage(), e);
    }
    return new LocalInputs(files);
  }

  private static Path whole(Path path) {
    return path.toAbsolutePath().normalize();
  }

  private static void add(Path path, Set<Path> named, Map<String, Path> files) throws IOException {
    if (path.toString().isEmpty()) {
      throw new RefusedException("--file is empty; name a file or a folder");
    }
    Path top = top(path);
    IgnoreFiles rules = IgnoreFiles.ofInputs(path);
    List<Path> found = find(path, rules, false);
    if (found.isEmpty()) {
      throw new RefusedException(
          "the folder %s has no files, or only ignored ones; leave out its --file".formatted(path));
    }
    found.forEach(FileTransfers::check);
    Refusals.ifAny(
        LikelySecrets.refusal(
            rules,
            found.stream().filter(file -> !named.contains(whole(file))).toList(),
            ", as does a --file of its own"));
    for (Path file : found) {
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

  /**
   * The files that are not ignored, or else the empty folders, in their order. Stops just above the
   * limit of their number.
   */
  public static List<Path> find(Path path, IgnoreFiles rules, boolean emptyFolders)
      throws IOException {
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        path,
        Set.of(FileVisitOption.FOLLOW_LINKS),
        Integer.MAX_VALUE,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes is)
              throws IOException {
            if (rules.ignores(folder, true)) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            return addIf(
                emptyFolders && Arrays.equals(folder.toFile().list(), new String[0]), folder);
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes is) throws IOException {
            boolean isRecord = !file.equals(path) && file.endsWith(FetchRecord.NAME);
            return addIf(!emptyFolders && !isRecord && !rules.ignores(file, false), file);
          }

          private FileVisitResult addIf(boolean isWanted, Path each) {
            if (isWanted) {
              found.add(each);
            }
            return found.size() > FileLists.MAX_FILES
                ? FileVisitResult.TERMINATE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (!rules.ignores(file, Files.isDirectory(file))) {
              throw e;
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return found.stream().sorted().toList();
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
