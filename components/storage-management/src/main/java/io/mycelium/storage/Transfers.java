package io.mycelium.storage;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.HttpRoutes.Exchange;
import io.mycelium.api.HttpRoutes.ExchangeHandler;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.Blocks;
import io.mycelium.storage.volume.Sizes;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeException.Reason;
import io.mycelium.storage.volume.VolumeRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The routes that carry the content of this node's snapshots, for exports and imports. */
record Transfers(Storage storage) {
  private static final String PATH = "/snapshots/{name}/content";
  private static final int MAX_PART_BYTES = 4 * Sizes.MIB;

  void register(HttpRoutes http) {
    var _ = http.serve("GET", PATH, HttpRoutes.Role.OPERATOR, refusing(this::send));
    var _ = http.serve("POST", PATH, HttpRoutes.Role.OPERATOR, refusing(this::receive));
  }

  private void send(Exchange exchange) throws IOException {
    VolumeRecord snapshot = local(exchange).requireReady();
    Blocks.Content content = new SnapshotFiles(storage.files()).content(snapshot);
    var out = exchange.respond(200, Map.of("content-type", "application/octet-stream"));
    try {
      Blocks.pack(snapshot.id(), content, out);
    } catch (VolumeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Takes a part of a raw image; an empty one completes the snapshot. */
  private void receive(Exchange exchange) throws IOException {
    byte[] part = exchange.request().body().readNBytes(MAX_PART_BYTES + 1);
    VolumeRecord snapshot = local(exchange);
    if (snapshot.ready() || !snapshot.id().equals(parameter(exchange, "id"))) {
      throw new VolumeException(
          Reason.CONFLICT,
          "snapshot %s is not that of this import; import it again".formatted(snapshot.name()));
    }
    String text = parameter(exchange, "offset");
    long offset = text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    if (offset < 0 || part.length > MAX_PART_BYTES || offset + part.length > snapshot.sizeBytes()) {
      throw new VolumeException(
          Reason.OUT_OF_RANGE,
          "a part needs an offset, has at most %d bytes, and ends within the snapshot's %d"
              .formatted(MAX_PART_BYTES, snapshot.sizeBytes()));
    }
    Blocks.Content content = Blocks.ofImage(new ByteArrayInputStream(part), offset, part.length);
    new SnapshotFiles(storage.files()).append(snapshot.id(), content, part.length == 0);
    if (part.length == 0) {
      snapshot = storage.snapshots().update(snapshot, VolumeRecord::completed);
    }
    respond(exchange, 200, Operations.json(snapshot.snapshot()));
  }

  private static String parameter(Exchange exchange, String name) {
    return String.join("", exchange.request().query().getOrDefault(name, List.of()));
  }

  private VolumeRecord local(Exchange exchange) {
    VolumeRecord snapshot = storage.snapshot(exchange.pathValues().getOrDefault("name", ""));
    if (!snapshot.copies().primary().equals(storage.self())) {
      throw new VolumeException(
          Reason.WRONG_NODE,
          "snapshot %s is on node %s; give that node's address with --url, or run 'mycelium volume move --snapshot %s --to %s'"
              .formatted(
                  snapshot.name(), snapshot.copies().primary(), snapshot.name(), storage.self()));
    }
    return snapshot;
  }

  private static ExchangeHandler refusing(ExchangeHandler handler) {
    return exchange -> {
      try {
        handler.handle(exchange);
      } catch (VolumeException e) {
        boolean isMissing = e.reason() == Reason.NOT_FOUND;
        Map<String, String> error =
            Map.of(
                "code",
                isMissing ? "not-found" : "conflict",
                "message",
                String.valueOf(e.getMessage()));
        respond(exchange, isMissing ? 404 : 409, Map.of("error", error));
      }
    };
  }

  private static void respond(Exchange exchange, int status, Object body) throws IOException {
    exchange.respond(status, Map.of("content-type", "application/json")).write(Json.bytes(body));
  }
}
