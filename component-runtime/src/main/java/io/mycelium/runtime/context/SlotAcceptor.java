package io.mycelium.runtime.context;

import io.mycelium.api.ComponentLog;
import io.mycelium.api.Registration;
import io.mycelium.runtime.FailureText;
import io.mycelium.runtime.port.StreamPort;
import io.mycelium.runtime.port.StreamPort.Accepted;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;

/** Accepts the streams of a port, and serves each on a thread of the slot. */
record SlotAcceptor(
    StreamPort port, SlotThreads threads, SlotResources resources, ComponentLog log) {

  /** Serves one stream, which is closed afterwards, or aborted if this throws. */
  interface Server {
    void serve(Accepted accepted, SlotStream stream) throws IOException;
  }

  /** Listens until the registration is closed; streams that are being served go on. */
  Registration listen(StreamPort.Kind kind, Duration timeout, Server server) {
    resources.requireOpen();
    long listener = port.listen(kind);
    Registration listening = resources.track(() -> SlotStream.close(port, listener, false));
    threads.start("accept " + kind, () -> accept(listener, timeout, server));
    return listening;
  }

  private void accept(long listener, Duration timeout, Server server) {
    try {
      while (true) {
        Accepted next = SlotStream.call(() -> port.accept(listener)).orElse(null);
        if (next == null) {
          return;
        }
        SlotStream stream = new SlotStream(port, next.stream(), timeout);
        threads.start("stream", () -> serve(server, next, stream));
      }
    } catch (IOException | RejectedExecutionException e) {
      log.debug("the slot accepts no more streams: " + FailureText.headline(e));
    }
  }

  private void serve(Server server, Accepted accepted, SlotStream stream) {
    try {
      server.serve(accepted, stream);
      stream.close();
    } catch (IOException e) {
      log.debug("a stream has ended: " + FailureText.headline(e));
    } finally {
      stream.abort();
    }
  }
}
