package io.mycelium.fleet.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.FilesApi;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads to a server on loopback that takes parts in order only, with or without groups. */
final class UploadsTest {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Map<String, ByteArrayOutputStream> stored = new ConcurrentHashMap<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicBoolean overtakes = new AtomicBoolean(true);
  private final Path temp;
  private volatile boolean hasGroups = true;

  UploadsTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    server.createContext("/v1/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void smallFiles_takeTwoRequestsForEachGroup_andOneWhenTheyAreKnown() throws IOException {
    upload(IntStream.range(0, FilesApi.MAX_GROUP_FILES + 2).toArray());
    assertThat(requests.getAndSet(0)).isEqualTo(4);
    upload(1, 2, 2, 0);
    assertThat(requests).hasValue(1);
  }

  @Test
  void group_fitsIntoARequest() throws IOException {
    upload(IntStream.range(0, 16).map(less -> FilesApi.MAX_GROUPED_BYTES - less).toArray());
    assertThat(requests).hasValue(4);
  }

  @Test
  void files_arrive_whenGroupsAreRefusedAndAPartIsIgnored() throws IOException {
    hasGroups = false;
    upload(7, 6 * Protocol.MAX_PART_BYTES + 1, 8);
    assertThat(stored).hasSize(3);
  }

  @Test
  void fileAbove10GiB_whoseRoomIsNotConfirmed_isRefusedBeforeItIsRead() throws IOException {
    hasGroups = false;
    Path file = temp.resolve("huge");
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength(FileTransfers.MAX_BYTES);
    }
    URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    FileTransfers transfers = new FileTransfers(new ApiClient(node, "token"));

    assertThatThrownBy(() -> transfers.upload(file, (step, _, _) -> fail("began " + step)))
        .hasMessageContaining("no such route");
  }

  @Test
  void file_thatGrowsOrIsRewrittenMeanwhile_isRefused() throws IOException {
    URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    FileTransfers transfers = new FileTransfers(new ApiClient(node, "token"));
    Path other = Files.writeString(temp.resolve("other"), "other");
    Path file = temp.resolve("reads");

    for (FileTransfers.Step step :
        List.of(FileTransfers.Step.HASHING, FileTransfers.Step.UPLOADING)) {
      assertThatThrownBy(() -> transfers.upload(file, changing(file, step, "old and more")))
          .hasMessageContainingAll("reads", "changed while it was read");
      assertThatThrownBy(() -> transfers.upload(file, changing(file, step, "new")))
          .hasMessageContainingAll("reads", "changed while it was read");
    }
    assertThat(stored.values()).allMatch(content -> content.size() == 0);
    FileTransfers.Listener growing = changing(file, FileTransfers.Step.UPLOADING, "old and more");
    assertThatThrownBy(() -> transfers.uploadAll(List.of(other, file), _ -> growing))
        .hasMessageContainingAll("reads", "changed while it was read");
  }

  /** Writes an old file, and returns a listener that changes it at a step. */
  private static FileTransfers.Listener changing(Path file, FileTransfers.Step at, String content)
      throws IOException {
    Files.setLastModifiedTime(Files.writeString(file, "old"), FileTime.fromMillis(0));
    return (step, _, _) -> {
      try {
        if (step == at) {
          Files.writeString(file, content);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  private void upload(int... sizes) throws IOException {
    List<Path> files = new ArrayList<>();
    for (int size : sizes) {
      byte[] content = new byte[size];
      new SplittableRandom(size).nextBytes(content);
      files.add(Files.write(temp.resolve("file-" + files.size()), content));
    }
    URI node = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    List<FileTransfers.Stored> done =
        new FileTransfers(new ApiClient(node, "token"))
            .uploadAll(files, _ -> FileTransfers.Listener.NONE);
    for (int i = 0; i < sizes.length; i++) {
      assertThat(content(done.get(i).digest()).toByteArray())
          .isEqualTo(Files.readAllBytes(files.get(i)));
    }
  }

  private ByteArrayOutputStream content(String digest) {
    return stored.computeIfAbsent(digest, _ -> new ByteArrayOutputStream());
  }

  private void answer(HttpExchange exchange) throws IOException {
    requests.incrementAndGet();
    String[] path = exchange.getRequestURI().getPath().split("/", -1);
    byte[] body = exchange.getRequestBody().readAllBytes();
    boolean isSingle = path[2].equals("files");
    try (exchange) {
      if (body.length > Protocol.MAX_PART_BYTES || !(isSingle || hasGroups)) {
        byte[] error =
            "{\"error\":{\"code\":\"not-found\",\"message\":\"no such route\"}}".getBytes(UTF_8);
        exchange.sendResponseHeaders(404, error.length);
        exchange.getResponseBody().write(error);
        return;
      }
      byte[] answer =
          Json.MAPPER.writeValueAsBytes(
              Resource.of("", isSingle ? single(path, body) : group(path, body)));
      exchange.sendResponseHeaders(200, answer.length);
      exchange.getResponseBody().write(answer);
    }
  }

  private ApiRecord single(String[] path, byte[] part) {
    ByteArrayOutputStream content = content(path[3]);
    if (path[5].equals("parts")
        && Integer.parseInt(path[6]) == content.size()
        && !(content.size() == 2 * Protocol.MAX_PART_BYTES && overtakes.getAndSet(false))) {
      content.writeBytes(part);
    }
    return new FilesApi.FileUploadFacts(
        content.size(), content.size() == Integer.parseInt(path[4]));
  }

  private ApiRecord group(String[] path, byte[] body) {
    if (path.length > 3) {
      return new FilesApi.MissingFilesFacts(
          FilesApi.FIND_MISSING_FILES.request().read(body).files().stream()
              .map(FilesApi.FileId::digest)
              .filter(digest -> !stored.containsKey(digest))
              .toList());
    }
    List<byte[]> contents = FilesApi.UPLOAD_FILE_GROUP.request().read(body).contents();
    contents.forEach(each -> content(FileTransfers.digest(each)).writeBytes(each));
    return new FilesApi.FileGroupFacts(contents.stream().map(FileTransfers::digest).toList());
  }
}
