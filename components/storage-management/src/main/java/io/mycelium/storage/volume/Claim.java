package io.mycelium.storage.volume;

import io.mycelium.storage.volume.VolumeException.Reason;

/**
 * The one user of a volume, or the last one.
 *
 * @param generation grows when the user starts anew; its older instances are then refused
 * @param node the id of the node that has attached the volume; otherwise empty
 */
public record Claim(String user, long generation, State state, String node) {
  public static final Claim NONE = new Claim("", 0, State.FREE, "");

  /** How the claim ends. */
  public enum State {
    /** It has ended. */
    FREE,
    /** It ends with the user's last NBD connection. */
    CONNECTED,
    /** It ends when the user detaches the volume. */
    ATTACHED
  }

  /** The claim after another has been made on a volume; throws if that one is refused. */
  public Claim replacedBy(Claim next, String volume) {
    if (!user.equals(next.user)) {
      requireFree(volume);
      return next;
    }
    if (next.generation < generation) {
      throw new VolumeException(
          Reason.IN_USE, "volume %s is in use by a later start of %s".formatted(volume, user));
    }
    return state == State.ATTACHED && next.state != State.ATTACHED ? this : next;
  }

  /** Throws if the volume is in use. */
  public void requireFree(String volume) {
    if (state != State.FREE) {
      throw new VolumeException(
          Reason.IN_USE,
          "volume %s is in use by %s; stop that first, or if it is gone, run 'mycelium volume release %s'"
              .formatted(volume, user, volume));
    }
  }

  /** Ends the claim. */
  public Claim released() {
    return new Claim(user, generation, State.FREE, "");
  }
}
