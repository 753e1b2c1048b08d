package io.mycelium.actors.spore;

import java.util.Optional;
import org.apache.pekko.cluster.ddata.AbstractReplicatedData;
import org.jspecify.annotations.Nullable;

/**
 * The highest head of the release log that anybody has announced, as nodes of earlier builds gossip
 * it. It is passed on and not used: nobody signs it, and one that is too high hides all others.
 */
public final class HeadRegister extends AbstractReplicatedData<HeadRegister> implements SporeData {
  static final HeadRegister EMPTY = new HeadRegister(null);

  private static final long serialVersionUID = 1L;

  private final transient @Nullable LogHead head;

  private HeadRegister(@Nullable LogHead head) {
    this.head = head;
  }

  public static HeadRegister of(LogHead head) {
    return new HeadRegister(head);
  }

  public Optional<LogHead> head() {
    return Optional.ofNullable(head);
  }

  @Override
  public HeadRegister mergeData(HeadRegister that) {
    if (head == null) {
      return that;
    }
    return that.head == null || that.head.compareTo(head) <= 0 ? this : that;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HeadRegister that && head().equals(that.head());
  }

  @Override
  public int hashCode() {
    return head().hashCode();
  }
}
