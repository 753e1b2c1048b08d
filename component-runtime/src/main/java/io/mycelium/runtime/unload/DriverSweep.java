package io.mycelium.runtime.unload;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/**
 * Deregisters a slot's drivers from {@link DriverManager}, which lists and deregisters a driver
 * only for code of the driver's own class loader. So this class is defined again in the slot's
 * loader, and must depend on nothing but the JDK.
 */
public final class DriverSweep implements Runnable {
  /** Instantiated by reflection. */
  public DriverSweep() {}

  @Override
  public void run() {
    // Listing initializes this loader's classes that are named like another loader's drivers, and
    // they register themselves. Only the second list has those too.
    var _ = DriverManager.getDrivers();
    List<Driver> drivers = DriverManager.drivers().toList();
    for (Driver driver : drivers) {
      if (getClass().getClassLoader().equals(driver.getClass().getClassLoader())) {
        try {
          DriverManager.deregisterDriver(driver);
        } catch (SQLException e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }
}
