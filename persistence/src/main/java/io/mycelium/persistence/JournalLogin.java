package io.mycelium.persistence;

/**
 * A machine's login at a store that runs outside of the fleet. Calls block, and throw {@link
 * JournalUnavailableException}.
 */
public interface JournalLogin {
  /** The password in the machine's connection file. */
  String password();

  /** Writes a password into that file; running nodes use it for their next connections. */
  void keep(String password);

  /** Whether the store opens a new connection with this password. */
  boolean accepts(String password);

  /** Changes the password in the store, logged in with that of the file. */
  void change(String next);

  /** Fails if {@link #change} would lock the fleet out. */
  default void requireChangeable() {}
}
