package io.mycelium.node.address;

import io.mycelium.runtime.stream.Link;
import java.io.EOFException;
import java.io.IOException;
import java.util.Optional;

/**
 * One connection on a link between nodes. An empty chunk ends a direction, and the link stays open.
 */
record CarriedLink(Link carrier) implements Link {
  @Override
  public Optional<byte[]> read() throws IOException {
    return Optional.of(carrier.read().orElseThrow(EOFException::new))
        .filter(chunk -> chunk.length > 0);
  }

  @Override
  public void write(byte[] chunk) throws IOException {
    carrier.write(chunk);
  }

  @Override
  public void finish() throws IOException {
    carrier.write(new byte[0]);
  }

  @Override
  public void close() {
    carrier.close();
  }
}
