package io.mycelium.distribution.peer;

import java.io.IOException;
import java.util.concurrent.ThreadFactory;

/**
 * The transport, limits and access rules of a {@link PeerServer}.
 *
 * @param access decides which nodes may download which bundle
 * @param threads creates the threads that serve connections
 */
public record PeerServerSettings(
    Transport transport, PeerLimits limits, BundleAccess access, ThreadFactory threads) {
  /** Settings with platform threads; {@link PeerServer} explains why. */
  public PeerServerSettings(Transport transport, PeerLimits limits, BundleAccess access) {
    this(transport, limits, access, Thread.ofPlatform().daemon().factory());
  }

  /** Plain TCP with the default limits, for bundles that everybody may have. */
  public static PeerServerSettings defaults() {
    return new PeerServerSettings(Transport.plain(), PeerLimits.defaults(), BundleAccess.ALL);
  }

  /** Starts a thread. If the system has none left, only this connection fails, not the server. */
  void start(String name, Runnable work) throws IOException {
    Thread thread = threads.newThread(work);
    thread.setName(name);
    try {
      thread.start();
    } catch (OutOfMemoryError e) {
      throw new IOException(
          "no thread can be started, raise the limit of processes or of memory: " + e.getMessage(),
          e);
    }
  }
}
