package io.mycelium.machine.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cluster.FleetAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrustStoreTest {
  private static final String PASSWORD = "javax.net.ssl.trustStorePassword";

  @TempDir private Path folder;

  private Properties unlocked(String type, String password) throws Exception {
    KeyStore store = KeyStore.getInstance(type);
    store.load(null, null);
    store.setCertificateEntry(
        "ca",
        FleetAuthority.create("ab".repeat(8), FleetAuthority.EARLIEST_TIME, new SecureRandom())
            .certificate());
    Path file = folder.resolve("authorities");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password.toCharArray());
    }
    Properties system = new Properties();
    system.setProperty("javax.net.ssl.trustStore", file.toString());
    TrustStore.unlock(system);
    return system;
  }

  @Test
  void store_getsTheUsualPassword_onlyIfItNeedsOne() throws Exception {
    assertThat(unlocked("PKCS12", "changeit").getProperty(PASSWORD)).isEqualTo("changeit");
    assertThat(unlocked("JKS", "another").getProperty(PASSWORD)).isNull();
  }

  @Test
  void store_withAnotherPassword_isRefusedWithTheRemedy() {
    assertThatThrownBy(() -> unlocked("PKCS12", "another"))
        .hasMessageContainingAll(folder.resolve("authorities").toString(), "keytool -storepasswd");
  }
}
