package io.mycelium.persistence;

import java.util.Optional;

/**
 * Checks and creates the keyspace or schema of a journal, and records which fleet owns it. Every
 * refusal is a {@link JournalUnavailableException} with its remedy, and comes before any change.
 */
public interface JournalSpace extends AutoCloseable {
  /**
   * The fleet whose journal the space holds.
   *
   * @param complete false while a migration has not ended
   */
  record Owner(String fleet, boolean complete) {}

  /**
   * The verdict on the store's settings, for {@code doctor}.
   *
   * @param usable whether a fleet can run on the store
   * @param durable whether an acknowledged event survives the loss of power and of one server
   */
  record Health(boolean usable, boolean durable, String text) {}

  /** Checks that the space can be used, and is empty or a journal of this version. */
  Optional<Owner> inspect();

  /** Creates the space and its tables, as far as they are missing; describes the result. */
  String init();

  /** Creates the tables that are missing; returns whether there were any. */
  boolean createTables();

  /** Makes the space this fleet's, unless it is another's. */
  void claim(Owner owner);

  /** Judges the settings of the store's servers. */
  Health health();

  @Override
  void close();
}
