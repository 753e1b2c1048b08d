package io.mycelium.persistence;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * A journal in a store outside of the fleet, and this machine's login there. A fleet keeps it in
 * its connection file. {@code toString} gives the address, without the password.
 */
public interface JournalLocation {
  /** The kind of the store. */
  StoreKind kind();

  /** The servers, each as {@code HOST:PORT}. */
  List<String> contactPoints();

  /** The user; empty for no login. */
  String user();

  /** The password; empty for none. */
  String password();

  /** The same with another password. */
  JournalLocation withPassword(String other);

  /** Replaces the connection file, readable by its owner only. */
  void write(Path connectionFile);

  /** The login in a connection file that has this location. Needs the driver. */
  JournalLogin login(Path connectionFile);

  /** The keyspace or schema, for checking and creating it. Needs the driver. */
  JournalSpace space();

  /** A client; {@code password} gives the password for each new connection. Needs the driver. */
  RemoteStore open(JournalSettings limits, Supplier<String> password);

  /** Whether the other has the same address. */
  default boolean isAt(JournalLocation other) {
    return toString().equals(other.toString());
  }

  /** Fails if the optional driver is missing. */
  default void requireDriver() {
    kind().requireDriver(toString());
  }

  /** An address as a word of a command that a message suggests. */
  static String quoted(Object address) {
    String text = address.toString();
    return text.matches(".*[?\\[].*") ? '"' + text + '"' : text;
  }
}
