package io.mycelium.actors.wording;

/**
 * The codes that stand inside a stored text, because its record has no field for one. The rest of
 * such a text may be reworded. INVARIANT: the form and the place of a code never change.
 */
public enum StoredCode {
  /** The whole reason of an unload after the idle grace. */
  IDLE("idle"),
  /** The start of the reason of an unload for lack of memory. */
  MEMORY("memory"),
  /** A word in the reason of a bundle's removal at the end of its retention. */
  RETENTION("retention"),
  /** The start of the remedy for a capability that a setting turns off. */
  TURNED_OFF("turned off: "),
  /** The whole reason of the revocation that a leaving worker asks for. */
  LEFT("it has left the fleet"),
  /** A part of a failure that a missing module of the JDK has caused. */
  LACKS_MODULE("; the component needs the JDK module ");

  private final String text;

  StoredCode(String text) {
    this.text = text;
  }

  /** The stored form. */
  public String text() {
    return text;
  }

  /** Whether a stored text has this code. */
  public boolean isIn(String stored) {
    return switch (this) {
      case IDLE, LEFT -> stored.equals(text);
      case MEMORY, TURNED_OFF -> stored.startsWith(text);
      case RETENTION, LACKS_MODULE -> stored.contains(text);
    };
  }
}
