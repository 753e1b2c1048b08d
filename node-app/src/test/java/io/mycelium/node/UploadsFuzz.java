package io.mycelium.node;

import static io.mycelium.node.FuzzInput.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.cache.FreeSpace;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.InlineFiles;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.FilesApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.FileRoutes;
import io.mycelium.node.gateway.WorkerUploads;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Upload;
import io.mycelium.runtime.stream.Link;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A target for a fuzzer: uploads to a member with an empty folder, by the way that the first part
 * names. Afterwards the folder holds only files that have their digest as name, and open uploads.
 */
public final class UploadsFuzz {
  static final NodeId MEMBER = new NodeId("ab".repeat(32));
  private static final int MAX_PARTS = 20;

  private final FileFolder disk;
  private final FleetFiles files;
  private final FileUploads uploads;

  private UploadsFuzz(Path root) {
    disk = folder(root);
    files = alone(disk);
    uploads = new FileUploads(disk);
  }

  static FileFolder folder(Path root) {
    FileLimits limits = new FileLimits(1 << 30, 0, Duration.ofDays(1), Duration.ZERO);
    return new FileFolder(root, limits, FreeSpace.ofFileSystem(), InstantSource.system());
  }

  /** The files of a fleet with one member. */
  static FleetFiles alone(FileFolder disk) {
    FileNodes nodes =
        new FileNodes(MEMBER, Map.of(MEMBER, new FileNodes.Node("", "", false, 1)), 1);
    FilePeers peers =
        new FilePeers(
            disk,
            () -> nodes,
            Map::of,
            (_, _, _) -> new CompletableFuture<>(),
            _ -> Optional.empty());
    FileDownloads downloads = new FileDownloads(disk, new SecureRandom(), System::nanoTime);
    return new FleetFiles(
        peers,
        new FileFetcher(
            peers,
            downloads,
            _ -> {
              throw new AssertionError("no other node");
            }));
  }

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    List<byte[]> parts = FuzzInput.parts(input);
    Path temp = Files.createTempDirectory("uploads");
    try {
      new UploadsFuzz(temp.resolve("files"))
          .run(
              new String(parts.getFirst(), UTF_8),
              parts.subList(1, Math.min(MAX_PARTS, parts.size())));
      try (Stream<Path> all = Files.walk(temp)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          String digest = Digest.of(Files.readAllBytes(file)).hex();
          String name = temp.relativize(file).toString();
          check(
              name.equals("files/%.2s/%s".formatted(digest, digest))
                  || name.matches("files/(drafts/empty|uploads/[0-9a-f]{64}-[0-9]+)"),
              "there is no file " + name);
        }
      }
    } finally {
      FileTree.delete(temp);
    }
  }

  private void run(String way, List<byte[]> parts) {
    switch (way) {
      case "group" -> sendGroup(parts);
      case "single" -> sendSingle(parts);
      case "api" -> {
        for (byte[] part : parts) {
          request(FilesApi.UPLOAD_FILE_GROUP, part);
          request(FilesApi.FIND_MISSING_FILES, part);
          request(FilesApi.GET_FILE_GROUP, part);
        }
      }
      default -> {
        var _ = serve(parts);
      }
    }
  }

  /** Offers the contents under their true digests. */
  private void sendGroup(List<byte[]> contents) {
    List<StoredFile> group = contents.stream().map(InlineFiles::identify).toList();
    if (!group.isEmpty()) {
      List<byte[]> missing = contents.stream().filter(content -> content.length > 0).toList();
      send(group.getFirst(), group, missing);
      check(group.stream().allMatch(disk::has), "a sound group is stored");
    }
  }

  private void sendSingle(List<byte[]> parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    parts.forEach(content::writeBytes);
    StoredFile file = InlineFiles.identify(content.toByteArray());
    send(file, List.of(), parts);
    check(disk.has(file), "a file is stored wherever it is cut");
  }

  private void send(StoredFile first, List<StoredFile> group, List<byte[]> contents) {
    Upload.Offer offer =
        new Upload.Offer(first.digest(), first.sizeBytes(), group.isEmpty() ? null : group);
    List<byte[]> chunks = new ArrayList<>(contents);
    chunks.addFirst(LinkCodec.write(Upload.Offer.class, offer));
    List<Upload> answers = serve(chunks);
    check(
        answers.size() == 2 && answers.stream().allMatch(answer -> answer.failure() == null),
        "a sound upload is confirmed");
  }

  private List<Upload> serve(List<byte[]> chunks) {
    Worker worker = new Worker(new ArrayDeque<>(chunks), new ArrayList<>());
    try {
      new WorkerUploads(disk, uploads, files).serve(worker, _ -> {});
    } catch (IOException | IllegalArgumentException expected) {
      // The end of the chunks, or one that is no offer.
    }
    return worker.answers();
  }

  /** Sends the bytes as the body and as the query. */
  private void request(Operation<?, ?> operation, byte[] bytes) {
    Map<String, String> query = Map.of("files", new String(bytes, UTF_8));
    ApiRequest request =
        new ApiRequest(Map.of(), query, bytes, false, new Principal("fuzzer", Role.ADMIN));
    try {
      FileRoutes.over(files, uploads, Duration.ofDays(1)).stream()
          .filter(route -> operation.equals(route.operation()))
          .forEach(route -> route.handler().handle(request));
    } catch (ApiException | IllegalArgumentException refused) {
      // The server answers both as the client's error.
    }
  }

  private record Worker(Deque<byte[]> chunks, List<Upload> answers) implements Link {
    @Override
    public Optional<byte[]> read() {
      return Optional.ofNullable(chunks.poll());
    }

    @Override
    public void write(byte[] chunk) {
      answers.add(LinkCodec.read(chunk, Upload.class));
    }

    @Override
    public void finish() {}

    @Override
    public void close() {}
  }
}
