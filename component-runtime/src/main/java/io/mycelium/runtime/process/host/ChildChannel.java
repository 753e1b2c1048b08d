package io.mycelium.runtime.process.host;

import io.mycelium.runtime.process.protocol.Connection;
import io.mycelium.runtime.process.protocol.ServiceParts;
import io.mycelium.runtime.process.protocol.ToChild;
import io.mycelium.runtime.process.protocol.ToChildCodec;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The node's end of the connection to one child, and the reason for which it broke. */
final class ChildChannel implements ChildLink {
  private final Runnable kill;
  private volatile @Nullable Connection connection;
  private volatile String broken = "";

  ChildChannel(Runnable kill) {
    this.kill = kill;
  }

  /** Frames that are sent before this call are dropped. */
  void connected(Connection open) {
    connection = open;
  }

  /** The reason for which the child was ended; empty if there is none. */
  String broken() {
    return broken;
  }

  /** Ends a child whose frames can't be read. This reason replaces an earlier one. */
  void failed(String why) {
    broken = why;
    kill.run();
  }

  /** Sends a frame, which replaces a waiting one of the same key; ends a child that takes none. */
  void offer(Object merge, ToChild frame) {
    Connection open = connection;
    if (open != null && !open.offer(merge, ToChildCodec.encode(frame)) && broken.isEmpty()) {
      failed("its process does not accept frames");
    }
  }

  @Override
  public void tell(ToChild frame) {
    offer(new Object(), frame);
  }

  @Override
  public boolean tell(byte[] value, Function<byte[], ToChild> last, Duration atMost)
      throws InterruptedException {
    Connection open = connection;
    return open != null
        && open.putAll(
            ServiceParts.frames(
                value,
                page -> ToChildCodec.encode(new ToChild.Page(page)),
                end -> ToChildCodec.encode(last.apply(end))),
            atMost);
  }

  @Override
  public void end(String why) {
    if (broken.isEmpty()) {
      broken = why;
    }
    kill.run();
  }
}
