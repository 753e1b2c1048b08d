package io.mycelium.actors.registry;

import io.mycelium.distribution.release.TreeHead;
import java.io.IOException;
import java.time.Instant;

/**
 * How far this node has ever been in the release log, over all its starts. It is what tells a log
 * that was rolled back or forked from one that has always been so (TUF, rollback and freeze
 * attacks).
 */
public interface SeenHead {
  /** The furthest so far; the empty log and the beginning of time before the first. */
  Floor floor();

  /**
   * Keeps what is further than before; when this returns it outlives a power loss. Blocks.
   *
   * @throws IOException if it can't be kept; then the log that has it must not be used
   */
  void keep(Floor further) throws IOException;

  /**
   * What nothing may fall behind.
   *
   * @param signed the furthest that this node has signed in its card: it signs no log that does not
   *     go on from there, until the witnesses have vouched for one that is as long
   * @param used the furthest that the witnesses have vouched for: no other log is believed
   * @param witnessed the latest time that enough witnesses have signed
   */
  record Floor(TreeHead signed, TreeHead used, Instant witnessed) {
    /** What the witnesses have vouched for may be signed, whatever was signed before. */
    public Floor {
      signed = used.lastIndex() >= signed.lastIndex() ? used : signed;
    }

    /** The floor of a node that has seen nothing but the empty log. */
    public static Floor of(TreeHead empty) {
      return new Floor(empty, empty, Instant.EPOCH);
    }

    /** The further of two in each respect; a longer used log brings its own witnessed time. */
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
