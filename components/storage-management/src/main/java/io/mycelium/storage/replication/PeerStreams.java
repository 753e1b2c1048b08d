package io.mycelium.storage.replication;

import io.mycelium.api.Messaging;
import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Blocks;
import io.mycelium.storage.volume.SnapshotFiles;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import io.mycelium.storage.volume.VolumeRecord;
import io.mycelium.support.Fields;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;

/** Answers the streams that {@link Peers} opens on other nodes. */
record PeerStreams(Storage storage, LocalCopies copies, Primaries primaries)
    implements Messaging.StreamHandler {
  @Override
  public void opened(NodeId from, String kind, ByteChannel stream) throws IOException {
    try {
      answer(from, kind, Wire.receive(stream), stream);
    } catch (VolumeException e) {
      Wire.refuse(stream, e);
    } catch (EOFException e) {
      // The other end has what it wanted.
    } catch (InterruptedException e) {
      throw new InterruptedIOException("the component is unloading");
    }
  }

  private void answer(NodeId from, String kind, Fields request, ByteChannel stream)
      throws IOException, InterruptedException {
    switch (kind) {
      case Peers.ROOM ->
          Wire.send(
              stream,
              request.has("report")
                  ? Health.report(storage, primaries, request.text("report"))
                  : Map.of("bytes", storage.files().freeBytes()));
      case Peers.COPY -> copy(from, request, stream);
      case Peers.DIGESTS -> {
        Path copy = storage.files().of(storage.volume(request.text("name")).id());
        try (FileChannel file = FileChannel.open(copy)) {
          Wire.send(stream, Map.of());
          new Digests(file).answer(stream);
        }
      }
      case Peers.CLIENT -> client(from, request, stream);
      case Peers.SNAPSHOT -> {
        VolumeRecord snapshot = storage.snapshot(request.text("name")).requireReady();
        Blocks.Content content = new SnapshotFiles(storage.files()).content(snapshot);
        Wire.send(stream, Map.of());
        Blocks.pack(snapshot.id(), content, Channels.newOutputStream(stream));
      }
      default ->
          throw Wire.unavailable(
              "node %s does not know the stream '%s'; update storage-management"
                  .formatted(storage.self(), kind));
    }
  }

  private void copy(NodeId from, Fields request, ByteChannel stream)
      throws IOException, InterruptedException {
    copies
        .open(
            request.text("name"),
            request.text("id"),
            from,
            request.number("epoch"),
            Peers.generation(from, request))
        .serve(stream);
  }

  private void client(NodeId from, Fields request, ByteChannel stream) throws InterruptedException {
    Client client = Client.of(request.text("export"), from);
    Session session = primaries.of(client.volume()).admit(client, () -> Wire.close(stream));
    new Connection(stream, session, storage.context().executor())
        .serve(
            sizeBytes ->
                Wire.send(stream, Map.of("size", sizeBytes, "uptime-ms", Reboots.uptimeMillis())),
            _ -> false);
  }
}
