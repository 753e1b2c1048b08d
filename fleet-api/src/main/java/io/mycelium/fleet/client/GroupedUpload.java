package io.mycelium.fleet.client;

import io.mycelium.fleet.client.FileTransfers.Listener;
import io.mycelium.fleet.client.FileTransfers.Stored;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.FilesApi;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Gatherers;

/** One upload of many files. A group of small files takes two requests, or one if none is new. */
record GroupedUpload(ApiClient fleet, List<Path> files, IntFunction<Listener> listeners) {
  private static final int AT_ONCE = 4;

  /** A file with its index, and its size before the upload. */
  private record Local(int index, long sizeBytes) {}

  List<Stored> run() {
    Stored[] stored = new Stored[files.size()];
    groups().stream()
        .gather(Gatherers.mapConcurrent(AT_ONCE, this::upload))
        .forEach(group -> group.forEach((file, done) -> stored[file.index()] = done));
    return List.of(stored);
  }

  /** A large file is a group of its own. */
  private List<List<Local>> groups() {
    List<List<Local>> groups = new ArrayList<>();
    List<Local> open = new ArrayList<>();
    long bytes = 0;
    for (int index = 0; index < files.size(); index++) {
      Local file = new Local(index, files.get(index).toFile().length());
      if (file.sizeBytes() > FilesApi.MAX_GROUPED_BYTES || !Files.isRegularFile(files.get(index))) {
        groups.add(List.of(file));
        continue;
      }
      bytes += file.sizeBytes();
      if (open.isEmpty()
          || open.size() == FilesApi.MAX_GROUP_FILES
          || bytes > FilesApi.MAX_GROUP_BYTES) {
        open = new ArrayList<>();
        groups.add(open);
        bytes = file.sizeBytes();
      }
      open.add(file);
    }
    return groups;
  }

  private Map<Local, Stored> upload(List<Local> group) {
    Map<Local, Stored> stored = new HashMap<>(group.size() > 1 ? together(group) : Map.of());
    for (Local file : group) {
      if (!stored.containsKey(file)) {
        stored.put(
            file,
            new FileTransfers(fleet)
                .upload(files.get(file.index()), listeners.apply(file.index())));
      }
    }
    return stored;
  }

  /** Returns the files that the fleet has confirmed. One whose size has changed is left out. */
  private Map<Local, Stored> together(List<Local> group) {
    Local first = group.getFirst();
    listeners.apply(first.index()).progress(FileTransfers.Step.UPLOADING, 0, first.sizeBytes());
    Map<Local, Stored> read = new HashMap<>();
    Map<String, byte[]> contents = new LinkedHashMap<>();
    for (Local file : group) {
      byte[] content = content(file);
      if (content.length == file.sizeBytes()) {
        String digest = FileTransfers.digest(content);
        read.put(file, new Stored(digest, content.length));
        contents.put(digest, content);
      }
    }
    Set<String> unconfirmed = send(contents);
    read.values().removeIf(file -> unconfirmed.contains(file.digest()));
    return read;
  }

  /** Sends the contents that the fleet lacks; returns the digests that it still lacks. */
  private Set<String> send(Map<String, byte[]> contents) {
    Map<String, byte[]> missing = new LinkedHashMap<>(contents);
    FilesApi.FileList all =
        new FilesApi.FileList(
            contents.entrySet().stream()
                .map(each -> new FilesApi.FileId(each.getKey(), each.getValue().length))
                .toList());
    try {
      missing
          .keySet()
          .retainAll(
              fleet
                  .send(FilesApi.FIND_MISSING_FILES.at().body(all))
                  .as(FilesApi.MissingFilesFacts.class)
                  .missing());
      if (!missing.isEmpty()) {
        FilesApi.FileGroup body = new FilesApi.FileGroup(List.copyOf(missing.values()));
        fleet
            .send(FilesApi.UPLOAD_FILE_GROUP.at().body(body))
            .as(FilesApi.FileGroupFacts.class)
            .digests()
            .forEach(missing::remove);
      }
    } catch (RefusedException _) {
      // Single uploads outlast a fault, or else report it.
    }
    return missing.keySet();
  }

  private byte[] content(Local file) {
    Path path = files.get(file.index());
    try (InputStream in = Files.newInputStream(path)) {
      return in.readNBytes((int) file.sizeBytes() + 1);
    } catch (IOException e) {
      throw FileTransfers.unusable(path, "read", e);
    }
  }
}
