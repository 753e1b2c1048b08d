package io.mycelium.node.api.http;

import io.mycelium.actors.agent.file.FileGroups;
import io.mycelium.actors.agent.file.FileJobs;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileChunks;
import io.mycelium.distribution.file.FileCopy;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.FilesApi;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The routes that upload, describe and download files. */
public final class FileRoutes {
  /** How long a request waits for the second copy, before the client has to repeat it. */
  private static final Duration COPY_WAIT = Duration.ofSeconds(2);

  private static final Duration EARLIER_PARTS_WAIT = Duration.ofSeconds(5);

  private final FleetFiles files;
  private final FileUploads uploads;
  private final Duration retention;
  private final FileJobs copies = new FileJobs();

  private FileRoutes(FleetFiles files, FileUploads uploads, Duration retention) {
    this.files = files;
    this.uploads = uploads;
    this.retention = retention;
  }

  /** The routes over the files of one node. */
  public static List<Route> over(FleetFiles files, FileUploads uploads, Duration retention) {
    FileRoutes routes = new FileRoutes(files, uploads, retention);
    return Stream.of(
            Route.of(FilesApi.GET_FILE, routes::describe),
            Route.responding(FilesApi.GET_FILE_CONTENT, routes::content),
            Route.of(FilesApi.GET_FILE_GROUP, routes::contents),
            Route.of(FilesApi.CHECK_FILE_ROOM, routes::room),
            Route.of(FilesApi.STORE_FILE, routes::store),
            Route.of(FilesApi.FIND_MISSING_FILES, (_, list) -> routes.missing(list.files())),
            Route.of(FilesApi.UPLOAD_FILE_GROUP, (_, group) -> routes.storeGroup(group.contents())),
            Route.of(FilesApi.UPLOAD_FILE_PART, routes::part))
        .map(
            route ->
                route.with(
                    request -> {
                      try {
                        return route.handler().handle(request);
                      } catch (FileStoreException e) {
                        throw refusal(e);
                      }
                    }))
        .toList();
  }

  /** The API's error for a failure of the store. */
  public static ApiException refusal(FileStoreException failure) {
    ApiError error =
        switch (failure.reason()) {
          case ABSENT -> ApiError.NOT_FOUND;
          case INVALID -> ApiError.INVALID;
          case NO_ROOM -> ApiError.CONFLICT;
          case UNAVAILABLE, IO -> ApiError.UNAVAILABLE;
        };
    return new ApiException(error, String.valueOf(failure.getMessage()));
  }

  private static Digest digest(ApiRequest request) {
    return Digest.ofHex(request.path("digest"));
  }

  private static StoredFile file(ApiRequest request) {
    return new StoredFile(digest(request), RemoteRoutes.number("size", request.path("size")));
  }

  private FileCopy latest(Digest digest, FilePeers.Survey survey) {
    return survey.latest(digest).orElseThrow(() -> files.peers().missing(digest, survey));
  }

  private Resource describe(ApiRequest request) {
    Digest digest = digest(request);
    FilePeers.Survey survey = files.peers().survey(digest);
    FileCopy copy = latest(digest, survey);
    return Resource.of(
        digest.hex(),
        new FilesApi.FileFacts(
            copy.file().sizeBytes(),
            survey.holders(copy.file()).stream().map(NodeId::value).sorted().toList(),
            Instant.ofEpochMilli(copy.keptAtMs()).plus(retention)));
  }

  private ApiResponse content(ApiRequest request) {
    Digest digest = digest(request);
    StoredFile file = latest(digest, files.peers().survey(digest)).file();
    long offset = request.number("offset", 0);
    if (offset < 0 || offset > file.sizeBytes()) {
      throw new IllegalArgumentException(
          "offset is %d; use 0 to %d, the file's size".formatted(offset, file.sizeBytes()));
    }
    return new ApiResponse.Ranged(
        file.sizeBytes() - offset,
        (start, end, out) -> {
          try {
            files.fetcher().read(file, offset + start, offset + end, out);
          } catch (FileStoreException e) {
            throw refusal(e);
          }
        });
  }

  /** The files that a request for a group names. */
  static List<StoredFile> group(ApiRequest request) {
    List<String> asked = List.of(request.query("files", "").split(",", -1));
    if (asked.size() > FilesApi.MAX_FETCHED_FILES
        || !asked.stream().allMatch(file -> file.matches("[0-9a-f]{64}:[0-9]{1,9}"))) {
      throw new IllegalArgumentException(
          "give 1 to %d files, each as DIGEST:SIZE".formatted(FilesApi.MAX_FETCHED_FILES));
    }
    return asked.stream()
        .map(file -> file.split(":", -1))
        .map(file -> new StoredFile(new Digest(file[0]), Long.parseLong(file[1])))
        .toList();
  }

  private Resource contents(ApiRequest request) {
    Map<StoredFile, byte[]> found = new FileGroups(files.peers()).read(group(request));
    return Resource.of("files", new FilesApi.FileContentsFacts(List.copyOf(found.values())));
  }

  private Resource room(ApiRequest request) {
    long size = RemoteRoutes.number("size", request.path("size"));
    requireRoom(new StoredFile(FileFolder.EMPTY.digest(), size).sizeBytes());
    return Resource.of("files", new FilesApi.FileRoomFacts(size));
  }

  private void requireRoom(long sizeBytes) {
    if (FileChunks.isHuge(sizeBytes) && !uploads.hasBegun(sizeBytes)) {
      files.fetcher().huge().requireRoom(sizeBytes);
    }
  }

  private Resource store(ApiRequest request) {
    StoredFile file = file(request);
    boolean held = files.peers().survey(file.digest()).hasReadable(file);
    if (!held) {
      requireRoom(file.sizeBytes());
    }
    return state(file, held ? file.sizeBytes() : uploads.write(file, 0, new byte[0]));
  }

  private Resource missing(List<FilesApi.FileId> asked) {
    requireOneGroup(asked);
    List<StoredFile> lacking =
        files.lacking(
            asked.stream()
                .map(file -> new StoredFile(Digest.ofHex(file.digest()), file.sizeBytes()))
                .toList());
    return Resource.of("files", new FilesApi.MissingFilesFacts(digests(lacking)));
  }

  private Resource storeGroup(List<byte[]> contents) {
    requireOneGroup(contents);
    for (byte[] content : contents) {
      if (content.length > FilesApi.MAX_GROUPED_BYTES) {
        throw new IllegalArgumentException(
            "a file of the group has %d bytes, the limit is %d; upload it in parts"
                .formatted(content.length, FilesApi.MAX_GROUPED_BYTES));
      }
    }
    FileFolder folder = files.peers().folder();
    List<StoredFile> stored = InlineFiles.store(folder, contents, folder::newCopy);
    files.keep(stored);
    return Resource.of("files", new FilesApi.FileGroupFacts(digests(stored)));
  }

  private static void requireOneGroup(List<?> group) {
    if (group.size() > FilesApi.MAX_GROUP_FILES) {
      throw new IllegalArgumentException(
          "the request has %d files, the limit is %d; send several requests"
              .formatted(group.size(), FilesApi.MAX_GROUP_FILES));
    }
  }

  private static List<String> digests(List<StoredFile> group) {
    return group.stream().map(file -> file.digest().hex()).toList();
  }

  private Resource part(ApiRequest request, byte[] part) {
    StoredFile file = file(request);
    long offset = RemoteRoutes.number("offset", request.path("offset"));
    if (request.flag("ahead")) {
      uploads.awaitOffset(file, offset, EARLIER_PARTS_WAIT);
    }
    return state(file, uploads.write(file, offset, part));
  }

  private Resource state(StoredFile file, long receivedBytes) {
    boolean done =
        receivedBytes == file.sizeBytes()
            && FileJobs.await(copies.start(file, () -> files.keep(List.of(file))), COPY_WAIT);
    return Resource.of(file.digest().hex(), new FilesApi.FileUploadFacts(receivedBytes, done));
  }
}
