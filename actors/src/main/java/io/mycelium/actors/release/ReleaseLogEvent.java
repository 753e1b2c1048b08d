package io.mycelium.actors.release;

import io.mycelium.distribution.Digest;
import io.mycelium.runtime.event.EventType;
import java.util.Arrays;

/** The events of {@link ReleaseLogActor}. */
public sealed interface ReleaseLogEvent {

  /**
   * A statement was appended.
   *
   * @param index the statement's index, starting at 1
   * @param treeRoot the Merkle root of the log up to this index; a replay must reproduce it
   * @param statement the signed bytes; must not be modified
   */
  @EventType(name = "release-log.appended", version = 1)
  record Appended(long index, Digest treeRoot, byte[] statement) implements ReleaseLogEvent {
    @Override
    public boolean equals(Object other) {
      return other instanceof Appended that
          && index == that.index
          && treeRoot.equals(that.treeRoot)
          && Arrays.equals(statement, that.statement);
    }

    @Override
    public int hashCode() {
      return Long.hashCode(index) + 31 * treeRoot.hashCode();
    }
  }
}
