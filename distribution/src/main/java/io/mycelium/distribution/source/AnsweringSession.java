package io.mycelium.distribution.source;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A session with a source that answers one request at a time and never announces new chunks. */
public abstract class AnsweringSession implements SourceSession {
  private static final int CLOSED = -1;

  private final BlockingQueue<Integer> requests = new LinkedBlockingQueue<>();

  /** Aborts the current request; called by any thread. */
  protected abstract void end();

  @Override
  public final void request(int chunk) {
    requests.add(chunk);
  }

  @Override
  public final void cancel(int chunk) {
    requests.remove(chunk);
  }

  @Override
  public final Word next() {
    try {
      int chunk = requests.take();
      if (chunk == CLOSED) {
        throw new SourceException("the session is closed");
      }
      return new Word.Coming(chunk);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SourceException("interrupted while waiting for a request", e);
    }
  }

  @Override
  public final void close() {
    requests.add(CLOSED);
    end();
  }
}
