package io.mycelium.runtime;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The private folder of an attempt. Nothing is created on disk before it is asked for. */
public final class AttemptFolders {
  /** For an attempt that uses no files; asking for a folder fails. */
  public static final AttemptFolders NONE = new AttemptFolders();

  private static final String INPUTS = "inputs";
  private static final String OUTPUTS = "outputs";

  private final @Nullable Path root;

  /** The folders below {@code root}, which the caller deletes after the attempt. */
  public AttemptFolders(Path root) {
    this.root = root.toAbsolutePath();
  }

  private AttemptFolders() {
    this.root = null;
  }

  /** The folders below {@code root}, or {@link #NONE} for null. */
  public static AttemptFolders in(@Nullable Path root) {
    return root == null ? NONE : new AttemptFolders(root);
  }

  /** The path of the private folder, which may not exist; empty for {@link #NONE}. */
  public Optional<Path> location() {
    return Optional.ofNullable(root);
  }

  /** The private folder, for other files that must end with the attempt. */
  public Path root() {
    return created("");
  }

  /** The folder of the read-only input files. */
  public Path inputs() {
    return created(INPUTS);
  }

  /** The place of an input file, whose folders exist; the name has passed {@link FileNames}. */
  public Path input(String name) throws IOException {
    Path file = inputs().resolve(name);
    var _ = ensure(file.resolveSibling(""));
    return file;
  }

  /** The folder whose files are the attempt's outputs. */
  public Path outputs() {
    return created(OUTPUTS);
  }

  /** Whether any folder was created. */
  public boolean exist() {
    return root != null && Files.exists(root, LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * The output files by name. A link to a file in the folder counts as a copy of that file.
   *
   * @throws IllegalArgumentException for any other link, a special file, or a name that {@link
   *     FileNames} refuses
   */
  public SortedMap<String, Path> outputFiles() throws IOException {
    SortedMap<String, Path> files = new TreeMap<>();
    if (root == null || !Files.exists(root.resolve(OUTPUTS), LinkOption.NOFOLLOW_LINKS)) {
      return files;
    }
    Path folder = root.toRealPath().resolve(OUTPUTS);
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new IllegalArgumentException("the output folder was replaced; write files into it");
    }
    try (Stream<Path> found =
        Files.find(folder, Integer.MAX_VALUE, (_, attributes) -> !attributes.isDirectory())) {
      for (Path path : found.limit(FileLists.MAX_FILES + 1L).toList()) {
        files.put(folder.relativize(path).toString(), path);
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    FileLists.check(files.keySet());
    for (Map.Entry<String, Path> file : files.entrySet()) {
      // The search follows no link, so the path of a regular file is already real.
      if (Files.isRegularFile(file.getValue(), LinkOption.NOFOLLOW_LINKS)) {
        continue;
      }
      Path real = Files.exists(file.getValue()) ? file.getValue().toRealPath() : root;
      if (!real.startsWith(folder) || !Files.isRegularFile(real)) {
        throw new IllegalArgumentException(
            "'%s' is neither a regular file nor a link to one in the output folder; write a copy"
                .formatted(file.getKey()));
      }
      file.setValue(real);
    }
    return files;
  }

  /** Creates a missing folder; {@code createDirectories} alone would mostly throw internally. */
  private static Path ensure(Path folder) throws IOException {
    return Files.isDirectory(folder) || folder.toFile().mkdirs()
        ? folder
        : Files.createDirectories(folder);
  }

  private Path created(String name) {
    if (root == null) {
      throw new IllegalStateException("this attempt has no folder for files");
    }
    try {
      return ensure(root.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException("can't create the attempt's folder: " + e.getMessage(), e);
    }
  }
}
