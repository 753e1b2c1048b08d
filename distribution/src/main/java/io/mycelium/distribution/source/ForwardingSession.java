package io.mycelium.distribution.source;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.delta.OlderIndex;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Delegates to another session; subclasses override single methods. */
public abstract class ForwardingSession implements SourceSession {
  private final SourceSession session;

  /** Forwards to a session, which this one closes. */
  protected ForwardingSession(SourceSession session) {
    this.session = session;
  }

  @Override
  public void reuse(OlderIndex older) {
    session.reuse(older);
  }

  @Override
  public ChunkSet available() {
    return session.available();
  }

  @Override
  public boolean isSequential() {
    return session.isSequential();
  }

  @Override
  public long bytesInVain(int chunk) {
    return session.bytesInVain(chunk);
  }

  @Override
  public Optional<ContentParts> parts() {
    return session.parts();
  }

  @Override
  public void request(int chunk) {
    session.request(chunk);
  }

  @Override
  public void prefetch(List<Integer> chunks) {
    session.prefetch(chunks);
  }

  @Override
  public void cancel(int chunk) {
    session.cancel(chunk);
  }

  @Override
  public Word next() {
    return session.next();
  }

  @Override
  public void fetch(int chunk, ByteBuffer target) {
    session.fetch(chunk, target);
  }

  @Override
  public long receivedBytes() {
    return session.receivedBytes();
  }

  @Override
  public int reusedBytes() {
    return session.reusedBytes();
  }

  @Override
  public void close() {
    session.close();
  }
}
