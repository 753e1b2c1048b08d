package io.mycelium.machine.settings;

import io.mycelium.fleet.operator.WardenException;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** Makes the JDK read the key store that {@code MYCELIUM_TRUST_STORE} names. */
public final class TrustStore {
  /** The variable; the launcher makes its value the JDK's trust store. */
  public static final String VARIABLE = "MYCELIUM_TRUST_STORE";

  private static final String FILE = "javax.net.ssl.trustStore";
  private static final String PASSWORD = "javax.net.ssl.trustStorePassword";
  private static final String USUAL_PASSWORD = "changeit";

  private TrustStore() {}

  /**
   * Sets the usual password if the store needs one: without it, the JDK takes a PKCS12 file for
   * empty.
   *
   * @throws WardenException if the store would trust nobody
   */
  public static void unlock(Properties system) {
    String file = system.getProperty(FILE);
    if (file == null || hasEntries(file, system.getProperty(PASSWORD))) {
      return;
    }
    if (!hasEntries(file, USUAL_PASSWORD)) {
      throw new WardenException(
          ("%s is '%s', in which no certificate can be read; add one with 'keytool -importcert -storepass changeit"
                  + " -file CA.pem -keystore FILE', or change its password with 'keytool -storepasswd -new changeit -keystore FILE'")
              .formatted(VARIABLE, file));
    }
    system.setProperty(PASSWORD, USUAL_PASSWORD);
  }

  private static boolean hasEntries(String file, @Nullable String password) {
    try {
      return KeyStore.getInstance(new File(file), password == null ? null : password.toCharArray())
              .size()
          > 0;
    } catch (IOException | GeneralSecurityException | IllegalArgumentException unreadable) {
      return false;
    }
  }
}
