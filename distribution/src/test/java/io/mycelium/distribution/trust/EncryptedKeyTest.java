package io.mycelium.distribution.trust;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

final class EncryptedKeyTest {
  @Test
  void decrypt_aKeyThatTheReleaseWroteUnderTheCLocale_takesThePassphraseAsTyped()
      throws IOException {
    byte[] secret = {1, 2, 3};
    char[] garbled = ("Zo" + Character.toString(0xfffd).repeat(2)).toCharArray();
    byte[] stored = EncryptedKey.encrypt(secret, garbled, new SecureRandom());

    assertThat(EncryptedKey.decrypt(stored, "Zoë".toCharArray())).isEqualTo(secret);
  }
}
