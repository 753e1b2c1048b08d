package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;
import java.util.List;

/** The routes for files, which are named by their SHA-256. */
public final class FilesApi {
  /** The largest file that travels in a group. */
  public static final int MAX_GROUPED_BYTES = 64 << 10;

  /** The most files of a group. */
  public static final int MAX_GROUP_FILES = 256;

  /** The most bytes of a group's files that surely fit into a request. */
  public static final int MAX_GROUP_BYTES = 512 << 10;

  /** The most files of a group that is downloaded. */
  public static final int MAX_FETCHED_FILES = 50;

  private static final Group API = new Group("files");
  private static final Detail DIGEST =
      Detail.path("digest", String.class, "The SHA-256 of the file, as sha256sum prints it");
  private static final Detail TASK =
      Detail.query(
          "task",
          String.class,
          "A task that lists the file; a token that is limited to components needs it");
  private static final Detail SIZE =
      Detail.path("size", long.class, "The length of the whole file in bytes, at most 1 TiB");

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

  public static final Operation<Void, Resource> CHECK_FILE_ROOM =
      API.order(
              "/v1/file-room/{size}",
              "checkFileRoom",
              FileRoomFacts.class,
              "Refuses a file above 10 GiB that the fleet could not take, before its digest is known; reserves nothing")
          .with(SIZE, Detail.IDEMPOTENT);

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
              Detail.query(
                  "ahead",
                  boolean.class,
                  "Earlier parts are on their way, so this one waits up to 5 s for them"),
              Detail.IDEMPOTENT);

  public static final Operation<FileList, Resource> FIND_MISSING_FILES =
      API.order(
              "/v1/file-groups/missing",
              "findMissingFiles",
              MissingFilesFacts.class,
              "Starts the retention of files anew, and names those that are not yet safely stored")
          .takes(Body.json(FileList.class), Protocol.MAX_PART_BYTES)
          .with(Detail.IDEMPOTENT);

  public static final Operation<FileGroup, Resource> UPLOAD_FILE_GROUP =
      API.order(
              "/v1/file-groups",
              "uploadFileGroup",
              FileGroupFacts.class,
              "Stores small files on two nodes, and answers with their digests")
          .takes(Body.json(FileGroup.class), Protocol.MAX_PART_BYTES)
          .with(Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> GET_FILE_GROUP =
      API.get(
              "/v1/file-groups",
              "getFileGroup",
              Body.resource(FileContentsFacts.class),
              "The contents of small files; download any that it lacks singly")
          .with(
              Detail.query(
                  "files",
                  String.class,
                  "Up to 50 files of at most 64 KiB, each as DIGEST:SIZE, with commas between them"),
              TASK)
          .fails(ApiError.INVALID, ApiError.UNAVAILABLE);

  /** Contents, which are known by their digests. */
  public record FileContentsFacts(List<byte[]> contents) implements ApiRecord {}

  /** The SHA-256 and the length of a file. */
  @Field(closed = true)
  public record FileId(
      @Field(required = true) String digest, @Field(required = true) long sizeBytes)
      implements ApiRecord {}

  /** Files that a client is about to upload. */
  public record FileList(@Field(required = true, max = MAX_GROUP_FILES) List<FileId> files)
      implements ApiRecord {}

  /** The digests of the files that have to be uploaded. */
  public record MissingFilesFacts(List<String> missing) implements ApiRecord {}

  /** The contents of small files. */
  @Field(schema = "NewFileGroup")
  public record FileGroup(
      @Field(required = true, max = MAX_GROUP_FILES, value = "At most 64 KiB each")
          List<byte[]> contents)
      implements ApiRecord {}

  /** The digests of the stored contents, each once. */
  public record FileGroupFacts(List<String> digests) implements ApiRecord {}

  /** A file, the ids of the nodes that have it, and the end of its retention. */
  public record FileFacts(long sizeBytes, List<String> nodes, Instant keptUntil)
      implements ApiRecord {}

  /** A size that the fleet has not refused. */
  public record FileRoomFacts(long sizeBytes) implements ApiRecord {}

  /** The offset of the next part, and whether the file is safely stored. */
  public record FileUploadFacts(long receivedBytes, boolean done) implements ApiRecord {}

  private FilesApi() {}
}
