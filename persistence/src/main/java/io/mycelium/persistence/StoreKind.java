package io.mycelium.persistence;

import java.util.Locale;

/** The stores outside of the fleet that can hold its journal. Each has an optional driver. */
public enum StoreKind {
  CASSANDRA("Cassandra", "keyspace", "com/datastax/oss/driver/api/core/CqlSession.class"),
  POSTGRESQL("PostgreSQL", "schema", "org/postgresql/Driver.class");

  private final String product;
  private final String space;
  private final String driver;

  StoreKind(String product, String space, String driver) {
    this.product = product;
    this.space = space;
    this.driver = driver;
  }

  /** The scheme of the store's addresses. */
  public String scheme() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The store's word for the place of one journal. */
  public String space() {
    return space;
  }

  /** Whether the driver is installed. */
  public boolean hasDriver() {
    return StoreKind.class.getClassLoader().getResource(driver) != null;
  }

  /** Fails if the driver is missing; the error begins with {@code user}. */
  public void requireDriver(String user) {
    if (!hasDriver()) {
      throw new JournalUnavailableException(
          "%s needs the %s driver, which is not installed; unpack %3$s-driver-VERSION.tar.gz where you unpacked Mycelium, or install the package mycelium-%3$s-driver"
              .formatted(user, product, scheme()));
    }
  }

  @Override
  public String toString() {
    return product;
  }
}
