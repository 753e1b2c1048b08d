package io.mycelium.storage.replication;

import io.mycelium.api.Messaging;
import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Fields;
import io.mycelium.storage.volume.Storage;
import io.mycelium.storage.volume.VolumeException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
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
      case Peers.ROOM -> Wire.send(stream, Map.of("bytes", storage.files().freeBytes()));
      case Peers.COPY -> {
        try (SocketChannel copy =
            copies.open(request.text("name"), request.text("id"), from, request.number("epoch"))) {
          Wire.send(stream, Map.of());
          Wire.relay(stream, copy, storage.context().executor());
        }
      }
      case Peers.DIGESTS -> {
        try (FileChannel file =
            FileChannel.open(storage.files().existing(storage.volume(request.text("name"))))) {
          Wire.send(stream, Map.of());
          new Digests(file).answer(stream);
        }
      }
      case Peers.CLIENT -> {
        Client client = Client.of(request.text("export"), from);
        primaries
            .of(client.volume())
            .serve(client, stream, sizeBytes -> Wire.send(stream, Map.of("size", sizeBytes)));
      }
      default ->
          throw Wire.unavailable(
              "node %s does not know the stream '%s'; update storage-management"
                  .formatted(storage.self(), kind));
    }
  }
}
