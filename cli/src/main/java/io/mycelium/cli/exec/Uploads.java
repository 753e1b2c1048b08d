package io.mycelium.cli.exec;

import io.mycelium.cli.output.TransferProgress;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.FileTransfers;
import io.mycelium.fleet.routes.FilesApi;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/** Uploads the contents that the fleet lacks, and reads no large file that it knows unchanged. */
record Uploads(ApiClient client, DigestCache cache) {
  Map<Path, FileTransfers.Stored> store(Collection<Path> files, Consumer<String> status) {
    Map<Path, String> stamps = new HashMap<>();
    Map<Path, FileTransfers.Stored> stored = new HashMap<>();
    for (Path file : files) {
      cache.stamp(file).ifPresent(stamp -> stamps.put(file, stamp));
    }
    stamps.forEach(
        (file, stamp) ->
            cache
                .digest(file, stamp)
                .ifPresent(
                    digest ->
                        stored.put(
                            file, new FileTransfers.Stored(digest, file.toFile().length()))));
    Set<String> missing = missing(stored.values());
    stored.values().removeIf(content -> missing.contains(content.digest()));

    List<Path> rest = files.stream().distinct().filter(file -> !stored.containsKey(file)).toList();
    List<FileTransfers.Stored> sent =
        new FileTransfers(client)
            .uploadAll(
                rest, at -> new TransferProgress(status, rest.get(at).toString(), at, rest.size()));
    for (int at = 0; at < rest.size(); at++) {
      Path file = rest.get(at);
      stored.put(file, sent.get(at));
      if (stamps.containsKey(file)) {
        cache.remember(file, stamps.get(file), sent.get(at).digest());
      }
    }
    return stored;
  }

  private Set<String> missing(Collection<FileTransfers.Stored> contents) {
    return contents.stream()
        .distinct()
        .map(content -> new FilesApi.FileId(content.digest(), content.sizeBytes()))
        .gather(Gatherers.windowFixed(FilesApi.MAX_GROUP_FILES))
        .map(
            group ->
                client.send(FilesApi.FIND_MISSING_FILES.at().body(new FilesApi.FileList(group))))
        .flatMap(answer -> answer.as(FilesApi.MissingFilesFacts.class).missing().stream())
        .collect(Collectors.toSet());
  }
}
