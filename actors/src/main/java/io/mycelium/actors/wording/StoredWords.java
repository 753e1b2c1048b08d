package io.mycelium.actors.wording;

/**
 * The words that serve as codes in the events of an instance, which have no field for one. Writers
 * and readers use these constants. INVARIANT: they are stored, and never change.
 */
public final class StoredWords {
  /** The whole reason of an unload after the idle grace. */
  public static final String IDLE = "idle";

  /** The start of the reason of an unload for lack of memory. */
  public static final String MEMORY = "memory";

  /** A word in the reason of a bundle's removal at the end of its retention. */
  public static final String RETENTION = "retention";

  /** A part of a failure that a missing module of the JDK has caused. */
  public static final String LACKS_MODULE = "; the component needs the JDK module ";

  private StoredWords() {}
}
