package io.mycelium.cli.task;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.api.FileNames;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A local folder that receives the outputs of a task. No link below it is followed.
 *
 * @param overwrite whether a file with other content is replaced
 */
record OutputFolder(Path root, boolean overwrite) {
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
        + (overwrite ? " --overwrite" : "");
  }

  /** Downloads the missing outputs. Writes nothing if a file is in the way of any of them. */
  void fetch(List<NamedFile> outputs, FileTransfers transfers, Consumer<String> status) {
    fetch(outputs, List.of(), transfers, status);
  }

  /** The same; an output whose content has arrived already is not downloaded. */
  void fetch(
      List<NamedFile> outputs,
      List<byte[]> arrived,
      FileTransfers transfers,
      Consumer<String> status) {
    Map<String, byte[]> contents = new HashMap<>();
    arrived.forEach(content -> contents.put(Digest.of(content).hex(), content));
    try {
      FileNames.check(outputs.stream().map(NamedFile::name).toList());
      create();
      List<NamedFile> missing = new ArrayList<>();
      for (int i = 0; i < outputs.size(); i++) {
        NamedFile file = outputs.get(i);
        if (needs(file, new TransferProgress(status, file.name(), i, outputs.size()))) {
          missing.add(file);
        }
      }
      for (int i = 0; i < missing.size(); i++) {
        NamedFile file = missing.get(i);
        byte[] content = contents.get(file.digest());
        Path target = root.resolve(file.name());
        if (file.name().contains("/")) {
          createFolder(target.resolveSibling(""));
        }
        if (content == null) {
          download(file, transfers, new TransferProgress(status, file.name(), i, missing.size()));
        } else {
          store(file, content);
        }
      }
    } catch (IllegalArgumentException e) {
      throw new RefusedException("an output can't be stored here: " + e.getMessage(), e);
    }
  }

  /** The folder of one item of a job. */
  OutputFolder below(String item) {
    try {
      FileNames.check(List.of(item));
    } catch (IllegalArgumentException e) {
      throw new RefusedException("an output can't be stored here: " + e.getMessage(), e);
    }
    Path folder = root;
    for (Path part : Path.of(item)) {
      folder = folder.resolve(part);
      if (Files.isSymbolicLink(folder)) {
        throw inTheWay(folder, "is a link, but the item '%s' needs a folder there".formatted(item));
      }
    }
    return new OutputFolder(folder, overwrite);
  }

  /** Stores bytes by the same rules as a downloaded output. */
  void write(String name, byte[] content) {
    NamedFile file = new NamedFile(name, content.length, Digest.of(content).hex());
    if (needs(file, FileTransfers.Listener.NONE)) {
      store(file, content);
    }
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
    } catch (IOException e) {
      throw Refusals.cannotBe("written", target, e);
    }
  }

  private boolean needs(NamedFile file, FileTransfers.Listener listener) {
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
    if (overwrite) {
      return true;
    }
    if (!holds(target, file, listener)) {
      throw new RefusedException(
          "%s exists with other content, so nothing was written; add --overwrite, or give another --output-dir"
              .formatted(target));
    }
    return false;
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
  }

  private static void createFolder(Path folder) {
    try {
      Files.createDirectories(folder.toAbsolutePath());
    } catch (IOException e) {
      throw Refusals.cannotBe("created", folder, e);
    }
  }
}
