package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;

/** The routes for files, which are named by their SHA-256. */
public final class FilesApi {
  private static final Group API = new Group("files");
  private static final Detail DIGEST =
      Detail.path("digest", String.class, "The SHA-256 of the file, as sha256sum prints it");
  private static final Detail TASK =
      Detail.query(
          "task",
          String.class,
          "A task that lists the file; a token that is limited to components needs it");
  private static final Detail SIZE =
      Detail.path("size", long.class, "The length of the whole file in bytes, at most 10 GiB");

  public static final Operation<Void, Resource> GET_FILE =
      API.get(
              "/v1/files/{digest}",
              "getFile",
              Body.resource(FileFacts.class),
              "Whether the fleet has a file, on which nodes, and until when")
          .with(DIGEST, TASK)
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  public static final Operation<Void, byte[]> GET_FILE_CONTENT =
      API.get(
              "/v1/files/{digest}/content",
              "getFileContent",
              Body.BYTES,
              "The bytes of a file, from whichever node has them")
          .with(
              DIGEST,
              TASK,
              Detail.query("offset", long.class, "Leaves out so many bytes at the start"),
              new Detail.Parameter(
                  "header", "Range", String.class, "One range of bytes, such as bytes=100-"),
              new Detail.Status(206, "the range"))
          .fails(ApiError.INVALID, ApiError.NOT_FOUND, ApiError.UNAVAILABLE);

  public static final Operation<Void, Resource> STORE_FILE =
      API.order(
              "/v1/files/{digest}/{size}/store",
              "storeFile",
              FileUploadFacts.class,
              "Keeps a file on two nodes, or says from where to upload it to this node; repeat it until the fact done is true")
          .with(DIGEST, SIZE, Detail.IDEMPOTENT);

  public static final Operation<byte[], Resource> UPLOAD_FILE_PART =
      API.order(
              "/v1/files/{digest}/{size}/parts/{offset}",
              "uploadFilePart",
              FileUploadFacts.class,
              "Appends a part to the upload of a file on this node; a part with another offset than the fact received-bytes is ignored")
          .takes(Body.BYTES, Protocol.MAX_PART_BYTES)
          .with(
              DIGEST,
              SIZE,
              Detail.path("offset", long.class, "Where the part begins"),
              Detail.IDEMPOTENT);

  /** A file, the ids of the nodes that have it, and the end of its retention. */
  public record FileFacts(long sizeBytes, List<String> nodes, Instant keptUntil)
      implements ApiRecord {}

  /** The offset of the next part, and whether the file is safely stored. */
  public record FileUploadFacts(long receivedBytes, boolean done) implements ApiRecord {}

  private FilesApi() {}
}
