package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in a Latin-1 locale, which a stand-in for {@code locale} reports. */
final class LauncherLocaleTest {
  @TempDir private Path temp;

  @Test
  void launcher_inALatin1Locale_passesArgumentsOnInUtf8() throws Exception {
    FakeCheckout checkout = new FakeCheckout(temp);
    FakeCheckout.script(temp.resolve("tools/locale"), "echo ISO-8859-1");
    Files.createSymbolicLink(temp.resolve("tools/iconv"), BareShell.find("iconv"));
    checkout.environment().put("LANG", "de_DE");
    Path script = temp.resolve("run");
    FakeCheckout.script(
        script,
        """
        latin1="$(printf 'Zo\\353')"
        "$1/mycelium" get "$latin1" "$(printf 'Zo\\303\\253')" '' end
        touch "$latin1"
        "$1/mycelium" task submit --input "@$latin1" || true
        rm "$latin1"
        """);

    assertThat(checkout.through(script))
        .contains("Mycelium get Zoë Zoë  end", "is in ISO-8859-1; use a name in UTF-8 or ASCII");
  }
}
