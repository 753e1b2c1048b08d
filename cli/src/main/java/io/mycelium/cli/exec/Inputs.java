package io.mycelium.cli.exec;

import io.mycelium.api.FileLists;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.task.LocalInputs;
import io.mycelium.distribution.ignore.IgnoreFiles;
import io.mycelium.distribution.ignore.LikelySecrets;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The local files and empty folders that a command gets.
 *
 * @param files the file to read for each name in the fleet
 */
record Inputs(SortedMap<String, Path> files, SortedSet<Path> emptyFolders) {
  /** No inputs yet. */
  Inputs() {
    this(new TreeMap<>(), new TreeSet<>());
  }

  /** Checks these files and folders by the rules of {@code --file}, and hashes nothing. */
  static Inputs of(List<String> paths, Places places) {
    Set<Path> named =
        paths.stream().map(path -> places.resolve(path, "the input")).collect(Collectors.toSet());
    Inputs inputs = new Inputs();
    for (String path : paths) {
      try {
        inputs.add(existing(path, places), named, places);
      } catch (IOException e) {
        throw Refusals.cannotBe("read", Path.of(path), e);
      }
    }
    return inputs;
  }

  private static Path existing(String text, Places places) throws IOException {
    Path typed = places.workdir().resolve(text);
    if (!Files.exists(typed)) {
      throw new RefusedException(
          "the input %s does not exist in %s; correct its --in".formatted(text, places.workdir()));
    }
    Path plain = typed.normalize();
    if (!Files.exists(plain) || !Files.isSameFile(typed, plain)) {
      throw new RefusedException(
          "the input %s has '..' after a link; use its real path %s"
              .formatted(text, typed.toRealPath()));
    }
    return plain;
  }

  private void add(Path top, Set<Path> named, Places places) throws IOException {
    IgnoreFiles rules = IgnoreFiles.ofInputs(top);
    List<Path> found =
        LocalInputs.find(top, rules, false).stream().filter(file -> !isOurs(file, top)).toList();
    found.forEach(FileTransfers::check);
    Refusals.ifAny(
        LikelySecrets.refusal(
            rules,
            found.stream().filter(file -> !named.contains(file)).toList(),
            ", as does an --in of its own"));
    for (Path file : found) {
      files.put(places.name(file, isExecutable(file)), file);
    }
    if (Files.isDirectory(top)) {
      for (Path folder : found.isEmpty() ? List.of(top) : LocalInputs.find(top, rules, true)) {
        emptyFolders.add(places.resolve(folder.toString(), "the input"));
      }
    }
  }

  private static boolean isOurs(Path file, Path top) {
    return ("/" + top.relativize(file)).contains("/" + Arrival.PREFIX);
  }

  static boolean isExecutable(Path file) throws IOException {
    return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_EXECUTE);
  }

  /** These and further inputs; refused if a name is not allowed, or there are too many. */
  Inputs and(Inputs more) {
    Inputs all = new Inputs(new TreeMap<>(files), new TreeSet<>(emptyFolders));
    all.files.putAll(more.files);
    all.emptyFolders.addAll(more.emptyFolders);
    try {
      FileLists.check(all.files.keySet());
    } catch (IllegalArgumentException e) {
      throw new RefusedException("--in: " + e.getMessage(), e);
    }
    return all;
  }

  /** The task's files, given the uploaded content of each local one. */
  List<NamedFile> named(Map<Path, FileTransfers.Stored> stored) {
    return files.entrySet().stream()
        .map(file -> Objects.requireNonNull(stored.get(file.getValue())).named(file.getKey()))
        .toList();
  }
}
