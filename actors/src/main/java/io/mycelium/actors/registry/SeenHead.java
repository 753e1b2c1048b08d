package io.mycelium.actors.registry;

import io.mycelium.distribution.release.TreeHead;
import java.io.IOException;
import java.time.Instant;

/**
 * The furthest position that this node has ever reached in the release log, across restarts. It
 * exposes a log that was rolled back or forked (see TUF's rollback and freeze attacks).
 */
public interface SeenHead {
  /** The furthest position so far; initially the empty log and the earliest time. */
  Floor floor();

  /**
   * Stores a position that is further than before; it survives a power loss once this returns.
   * Blocks.
   *
   * @throws IOException if the position can't be stored; the log up to it must then not be used
   */
  void keep(Floor further) throws IOException;

  /**
   * The lower bounds for any later log.
   *
   * @param signed the furthest head that this node has signed in its card; it signs no log that
   *     does not extend this head, until the witnesses have vouched for one that is as long
   * @param used the furthest head that the witnesses have vouched for; a log that does not extend
   *     it is refused
   * @param witnessed the latest time that enough witnesses have signed
   */
  record Floor(TreeHead signed, TreeHead used, Instant witnessed) {
    /** A head that the witnesses have vouched for may be signed, whatever was signed before. */
    public Floor {
      signed = used.lastIndex() >= signed.lastIndex() ? used : signed;
    }

    /** The floor of a node that has seen nothing but the empty log. */
    public static Floor of(TreeHead empty) {
      return new Floor(empty, empty, Instant.EPOCH);
    }

    /** The maximum of two floors in each field; a longer used log brings its own witnessed time. */
    public Floor and(Floor other) {
      return new Floor(
          other.signed.lastIndex() > signed.lastIndex() ? other.signed : signed,
          other.used.lastIndex() > used.lastIndex() ? other.used : used,
          other.used.lastIndex() > used.lastIndex() || other.witnessed.isAfter(witnessed)
              ? other.witnessed
              : witnessed);
    }
  }
}
