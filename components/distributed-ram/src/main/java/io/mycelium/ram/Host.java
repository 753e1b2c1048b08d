package io.mycelium.ram;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.ByteChannel;
import java.util.concurrent.Executor;

/** What the engine needs from its node. */
interface Host {
  /** Opens a stream to the engine on another node. */
  ByteChannel connect(String node) throws IOException;

  /** Runs blocking work, each piece on its own thread. */
  Executor executor();

  /** A shared arena, which the caller closes. */
  Arena arena();

  /** Monotonic time in nanoseconds. */
  long now();

  /** Writes to the component's log. */
  void warn(String line);
}
