package io.mycelium.cli.task;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileNames;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.FilesApi;
import java.io.IOException;
import java.io.Serial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A local folder that receives the outputs of a task. No link below it is followed.
 *
 * @param overwrite whether a file with other content is replaced
 * @param record lists the files that are written; null for a folder that the user has not named
 */
record OutputFolder(
    Path root, boolean overwrite, EarlierOutputs.Rule rule, @Nullable FetchRecord record) {
  /** A folder without a record. */
  OutputFolder(Path root, boolean overwrite) {
    this(root, overwrite, EarlierOutputs.Rule.REFUSE, null);
  }

  OutputFolder overwriting() {
    return new OutputFolder(root, true, rule, record);
  }

  OutputFolder with(EarlierOutputs.Rule other) {
    return new OutputFolder(root, overwrite, other, record);
  }

  /** The cause of a refusal that {@code --overwrite} avoids. */
  private static final class OtherContentException extends Exception {
    @Serial private static final long serialVersionUID = 1L;
  }

  /** Whether a fetch was refused because a file has other content. */
  static boolean isClash(RefusedException refusal) {
    return refusal.getCause() instanceof OtherContentException;
  }

  /** Creates the folder if it is missing, and refuses one that can't be written. */
  void create() {
    if (Files.exists(root) && !(Files.isDirectory(root) && Files.isWritable(root))) {
      throw new RefusedException(
          "%s is not a writable folder; give another --output-dir".formatted(root));
    }
    createFolder(root);
  }

  /** The options that name this folder in a suggested command, each after a space. */
  String asOptions() {
    return " --output-dir "
        + FleetOptions.word(root.toString())
        + (overwrite ? " --overwrite" : "")
        + rule.flag;
  }

  /** Whether one of these outputs can be fetched only with {@code --overwrite}. */
  boolean hasClash(List<NamedFile> outputs) {
    try {
      check(outputs);
      outputs.forEach(
          file -> {
            var _ = needs(file, FileTransfers.Listener.NONE);
          });
      return false;
    } catch (RefusedException e) {
      return isClash(e);
    }
  }

  private static void check(List<NamedFile> outputs) {
    try {
      FileLists.check(outputs.stream().map(NamedFile::name).toList());
    } catch (IllegalArgumentException e) {
      throw new RefusedException("an output can't be stored here: " + e.getMessage(), e);
    }
  }

  /** Whether the folder has nothing, or does not exist. */
  boolean isEmpty() {
    try (Stream<Path> files = Files.list(root)) {
      return files.findAny().isEmpty();
    } catch (IOException _) {
      return true;
    }
  }

  /** The end of a sentence on fetched things, of which the folder had so many before. */
  static String had(int unchanged) {
    return unchanged == 0
        ? ""
        : "; %d %s there already".formatted(unchanged, unchanged == 1 ? "was" : "were");
  }

  /**
   * Downloads the missing outputs, and returns their number. Writes nothing if a file is in the way
   * of any of them.
   *
   * @param arrived contents that need no download
   */
  int fetch(
      List<NamedFile> outputs,
      List<byte[]> arrived,
      FileTransfers transfers,
      Consumer<String> status) {
    try {
      check(outputs);
      create();
      List<NamedFile> missing = new ArrayList<>();
      for (int i = 0; i < outputs.size(); i++) {
        NamedFile file = outputs.get(i);
        if (needs(file, new TransferProgress(status, file.name(), i, outputs.size()))) {
          missing.add(file);
        }
      }
      Map<String, byte[]> contents = new HashMap<>();
      for (int i = 0; i < missing.size(); i++) {
        if (i % FilesApi.MAX_FETCHED_FILES == 0) {
          contents = contents(missing.subList(i, missing.size()), arrived, transfers);
        }
        NamedFile file = missing.get(i);
        byte[] content = contents.get(file.digest());
        if (file.name().contains("/")) {
          createFolder(root.resolve(file.name()).resolveSibling(""));
        }
        TransferProgress progress = new TransferProgress(status, file.name(), i, missing.size());
        if (content == null) {
          download(file, transfers, progress);
        } else {
          progress.progress(FileTransfers.Step.DOWNLOADING, file.sizeBytes(), file.sizeBytes());
          store(file, content);
        }
      }
      return missing.size();
    } catch (IllegalArgumentException e) {
      throw new RefusedException("an output can't be stored here: " + e.getMessage(), e);
    }
  }

  /** The contents that have arrived, and those of the small files among the next, by digest. */
  private static Map<String, byte[]> contents(
      List<NamedFile> next, List<byte[]> arrived, FileTransfers transfers) {
    Map<String, byte[]> contents = new HashMap<>();
    arrived.forEach(content -> contents.put(Digest.of(content).hex(), content));
    List<NamedFile> small =
        next.stream()
            .limit(FilesApi.MAX_FETCHED_FILES)
            .filter(
                file ->
                    file.sizeBytes() <= FilesApi.MAX_GROUPED_BYTES
                        && !contents.containsKey(file.digest()))
            .toList();
    if (!small.isEmpty()) {
      // The download of each file reports a failure.
      EarlierWork.find(() -> transfers.contents(small))
          .orElse(List.of())
          .forEach(content -> contents.put(Digest.of(content).hex(), content));
    }
    return contents;
  }

  /** The folder of one item of a job. */
  OutputFolder below(String item) {
    try {
      FileNames.check(List.of(item));
    } catch (IllegalArgumentException e) {
      throw new RefusedException("an output can't be stored here: " + e.getMessage(), e);
    }
    FetchRecord.requireOtherName(item);
    Path folder = root;
    for (Path part : Path.of(item)) {
      folder = folder.resolve(part);
      if (Files.isSymbolicLink(folder)) {
        throw inTheWay(folder, "is a link, but the item '%s' needs a folder there".formatted(item));
      }
    }
    return new OutputFolder(folder, overwrite, rule, record);
  }

  /**
   * Stores bytes by the same rules as a downloaded output; returns 0 if they were there, else 1.
   */
  int write(String name, byte[] content) {
    NamedFile file = new NamedFile(name, content.length, Digest.of(content).hex());
    if (!needs(file, FileTransfers.Listener.NONE)) {
      return 0;
    }
    store(file, content);
    return 1;
  }

  /** Leaves an equal file as it is, with its time. */
  private void store(NamedFile file, byte[] content) {
    Path target = root.resolve(file.name());
    // The name of a download's draft: the output's own name may be too long for a suffix.
    Path draft = target.resolveSibling("." + file.digest() + ".part");
    try {
      if (Files.exists(target) && holds(target, file, FileTransfers.Listener.NONE)) {
        return;
      }
      Files.deleteIfExists(draft);
      Files.write(draft, content, StandardOpenOption.CREATE_NEW);
      if (overwrite) {
        AtomicFile.rename(draft, target);
      } else {
        Files.move(draft, target);
      }
      written(target, file);
    } catch (IOException e) {
      throw Refusals.cannotBe("written", target, e);
    }
  }

  private boolean needs(NamedFile file, FileTransfers.Listener listener) {
    if (record != null) {
      FetchRecord.requireOtherName(file.name());
    }
    Path target = root;
    for (Path part : Path.of(file.name())) {
      if (!target.equals(root)
          && Files.exists(target, NOFOLLOW_LINKS)
          && !Files.isDirectory(target, NOFOLLOW_LINKS)) {
        throw inTheWay(
            target,
            "is a link or a file, but the output '%s' needs a folder there".formatted(file.name()));
      }
      target = target.resolve(part);
    }
    if (!Files.exists(target, NOFOLLOW_LINKS)) {
      return true;
    }
    if (!Files.isRegularFile(target, NOFOLLOW_LINKS)) {
      throw inTheWay(target, "exists and is not a regular file");
    }
    boolean isThere = holds(target, file, listener);
    if (!isThere && !overwrite) {
      throw new RefusedException(
          "%s exists with other content, so nothing was written; add --overwrite, or give another --output-dir"
              .formatted(target),
          new OtherContentException());
    }
    return !isThere;
  }

  private static boolean holds(Path target, NamedFile file, FileTransfers.Listener listener) {
    return target.toFile().length() == file.sizeBytes()
        && FileTransfers.identify(target, listener).digest().equals(file.digest());
  }

  private static RefusedException inTheWay(Path path, String why) {
    return new RefusedException(
        "%s %s, so nothing was written; move it, or give another --output-dir"
            .formatted(path, why));
  }

  private void download(NamedFile file, FileTransfers transfers, FileTransfers.Listener listener) {
    Path target = root.resolve(file.name());

    var _ =
        overwrite
            ? transfers.download(file.digest(), target, listener)
            : transfers.downloadNew(file.digest(), target, listener);
    written(target, file);
  }

  private void written(Path target, NamedFile file) {
    if (record != null) {
      record.add(target, file.digest());
    }
  }

  private static void createFolder(Path folder) {
    try {
      Files.createDirectories(folder.toAbsolutePath());
    } catch (IOException e) {
      throw Refusals.cannotBe("created", folder, e);
    }
  }
}
