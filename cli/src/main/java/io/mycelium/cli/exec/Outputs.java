package io.mycelium.cli.exec;

import io.mycelium.cli.output.Refusals;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/** Brings the declared outputs of an ended task to their local paths: all of them, or none. */
record Outputs(Invocation invocation, Store store) {
  private static final String FOLDERS = "folders";
  private static final int MAX_FOLDERS_BYTES = 16 << 20;
  private static final int AT_ONCE = 4;

  /** The contents of the task's files. */
  @FunctionalInterface
  interface Store {
    /** Creates or replaces the target, and returns only if it has the file's digest. */
    void download(NamedFile file, Path target) throws IOException;
  }

  /** Writes the files that the invocation declares, except inputs that have come back unchanged. */
  void bringBack(List<NamedFile> files, Set<NamedFile> inputs, boolean hasSucceeded) {
    List<OutputPattern> patterns = invocation.returned(hasSucceeded);
    if (patterns.isEmpty()) {
      return;
    }
    Arrival arrival = new Arrival();
    try (arrival;
        ExitHook _ = ExitHook.of(arrival::close)) {
      Map<Path, NamedFile> targets = new TreeMap<>();
      for (NamedFile file : files) {
        if (!inputs.contains(file)) {
          declared(file.name(), patterns, false).ifPresent(target -> targets.put(target, file));
        }
      }
      for (String name : emptyFolders(files)) {
        Optional<Path> folder = declared(name, patterns, true);
        if (folder.isPresent() && !Files.exists(folder.get())) {
          Files.createDirectories(arrival.draftOf(folder.get()));
        }
      }
      targets.entrySet().stream()
          .gather(
              Gatherers.mapConcurrent(
                  AT_ONCE, each -> receive(each.getValue(), each.getKey(), arrival)))
          .forEach(_ -> {});
      arrival.commit();
    } catch (IOException e) {
      throw new RefusedException("the outputs can't be written: " + RefusedException.reason(e), e);
    }
  }

  /** The local path of a name, if a pattern covers it. */
  private Optional<Path> declared(String name, List<OutputPattern> patterns, boolean isFolder) {
    Optional<Path> path = invocation.places().path(name);
    if (path.isEmpty()) {
      return path;
    }
    List<OutputPattern> covering =
        patterns.stream().filter(each -> each.covers(path.get())).toList();
    covering.forEach(pattern -> Arrival.check(pattern.base(), path.get(), isFolder));
    if (!covering.isEmpty()) {
      return path;
    }
    if (invocation.returned(true).stream().noneMatch(each -> each.covers(path.get()))) {
      throw new RefusedException(
          "the task has returned %s, which is no declared output, so nothing was written; declare it with --out"
              .formatted(path.get()));
    }
    return Optional.empty();
  }

  private List<String> emptyFolders(List<NamedFile> files) throws IOException {
    Optional<NamedFile> list =
        files.stream().filter(file -> file.name().equals(FOLDERS)).findFirst();
    if (list.isEmpty()) {
      return List.of();
    }
    if (list.get().sizeBytes() > MAX_FOLDERS_BYTES) {
      throw new RefusedException(
          "the names of the empty output folders have more than %d bytes; pack them with tar"
              .formatted(MAX_FOLDERS_BYTES));
    }
    Path copy = Files.createTempFile("mycelium-", ".txt");
    try {
      store.download(list.get(), copy);
      return Files.readAllLines(copy);
    } finally {
      Files.delete(copy);
    }
  }

  private Path receive(NamedFile file, Path target, Arrival arrival) {
    try {
      Path draft = arrival.draftOf(target);
      store.download(file, draft);
      Arrival.finish(draft, target, Places.isExecutable(file.name()));
      return draft;
    } catch (IOException e) {
      throw Refusals.cannotBe("written", target, e);
    }
  }
}
