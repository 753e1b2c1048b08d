package io.mycelium.node.api.openapi;

import static io.mycelium.fleet.api.ApiError.INVALID;
import static io.mycelium.fleet.api.ApiError.NOT_FOUND;
import static io.mycelium.node.api.openapi.Operation.get;
import static io.mycelium.node.api.openapi.Operation.order;
import static io.mycelium.node.api.openapi.Schema.BINARY;
import static io.mycelium.node.api.openapi.Schema.INTEGER;
import static io.mycelium.node.api.openapi.Schema.TEXT;

import io.mycelium.node.api.openapi.Operation.Parameter;
import java.util.List;

/** The operations that publish releases and choose versions. */
final class ReleaseOperations {
  private static final String BYTES = "application/octet-stream";
  private static final Parameter UPLOAD =
      new Parameter(
          "path",
          "upload",
          TEXT,
          "An id that the client chooses: 1 to 64 characters of a-z, 0-9 and hyphens");

  private ReleaseOperations() {}

  static List<Operation> all() {
    return List.of(
        get(
                "/v1/witnesses",
                "listWitnesses",
                "The position up to which this node uses the release log, why it is waiting, and the heads that witnesses have signed")
            .answers(ReleaseSchemas.WITNESSES),
        order(
                "/v1/releases",
                "appendStatement",
                "Appends a signed statement (publish, yank, delegate) to the release log")
            .takes(BYTES, BINARY)
            .answers(ReleaseSchemas.APPENDED),
        order(
                "/v1/uploads/{upload}/parts/{offset}",
                "uploadPart",
                "Writes a part of a bundle file on this node")
            .parameter(UPLOAD)
            .path("offset", INTEGER, "Where the part begins; at most the size of the upload so far")
            .takes(BYTES, BINARY)
            .answers(ReleaseSchemas.UPLOAD),
        order("/v1/uploads/{upload}/discard", "discardUpload", "Deletes an upload")
            .parameter(UPLOAD)
            .answers(ReleaseSchemas.UPLOAD),
        order(
                "/v1/releases/{component}/{version}/store/{upload}",
                "storeBundle",
                "Verifies an upload and stores it as the release's bundle; repeat it until the fact done is true")
            .path("version", TEXT, "An exact version")
            .parameter(UPLOAD)
            .answers(ReleaseSchemas.COPIES),
        order(
                "/v1/releases/{component}/{version}/copy",
                "copyBundle",
                "Gets the release's bundle onto this machine and another; repeat it until the fact done is true")
            .path("version", TEXT, "An exact version")
            .query("machines", INTEGER, "1 for this machine only, or 2 (the default)")
            .answers(ReleaseSchemas.COPIES),
        get(
                "/v1/releases/{component}/{version}/chunks/{chunk}",
                "getChunk",
                "A chunk of a bundle that this node has; restricted bundles need the role admin")
            .path("version", TEXT, "An exact version")
            .path("chunk", INTEGER, "The chunk's index, from 0")
            .answers(BYTES, BINARY)
            .fails(INVALID, NOT_FOUND),
        order(
                "/v1/components/{component}/policy",
                "setUpdatePolicy",
                "Sets a component's update policy: how far and when it is updated automatically")
            .takes(ReleaseSchemas.POLICY_ORDER)
            .answers(ReleaseSchemas.RULES),
        order("/v1/components/{component}/pin", "pinVersion", "Pins a component to a version")
            .takes(ReleaseSchemas.PIN_ORDER)
            .answers(ReleaseSchemas.RULES),
        order("/v1/components/{component}/unpin", "unpinVersion", "Removes a pin")
            .takes(ReleaseSchemas.UNPIN_ORDER)
            .answers(ReleaseSchemas.RULES),
        order(
                "/v1/components/{component}/preheat",
                "preheatRelease",
                "Downloads a release's bundle to nodes in each zone before a task needs it")
            .takes(ReleaseSchemas.PREHEAT_ORDER)
            .answers(ReleaseSchemas.PREHEAT),
        get("/v1/components/{component}/rollout", "getRollout", "The last rollout of a component")
            .answers(ReleaseSchemas.ROLLOUT)
            .fails(INVALID, NOT_FOUND),
        order(
                "/v1/components/{component}/rollout",
                "startRollout",
                "Starts a rollout, or shows what it would affect")
            .takes(ReleaseSchemas.ROLLOUT_ORDER)
            .answers(ReleaseSchemas.ROLLOUT),
        order(
                "/v1/components/{component}/rollout/abort",
                "abortRollout",
                "Aborts a rollout and rolls back")
            .answers(ReleaseSchemas.ROLLOUT));
  }
}
