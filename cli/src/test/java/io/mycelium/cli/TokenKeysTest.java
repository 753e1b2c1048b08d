package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.trust.KeyFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Keys whose files only a PKCS #11 token opens. */
@Tag("pkcs11")
class TokenKeysTest {
  @TempDir private static Path device;
  private static Path configuration = Path.of("");

  @TempDir private Path temp;
  private final Map<String, String> environment = new HashMap<>();
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();
  private Path key = Path.of("");

  @BeforeAll
  static void plugIn() throws Exception {
    configuration = SoftToken.create(device);
  }

  @BeforeEach
  void makeKey() {
    environment.put(KeyFiles.TOKEN_VARIABLE, configuration.toString());
    environment.put(KeyFiles.PASSPHRASE_VARIABLE, SoftToken.PIN);
    assertThat(run("keys", "generate", temp.resolve("me"), "--token")).as(err.toString()).isZero();
    key = temp.resolve("me.key");
  }

  private int run(Object... arguments) {
    out = new StringWriter();
    err = new StringWriter();
    String[] words = List.of(arguments).stream().map(String::valueOf).toArray(String[]::new);
    CommandLine line =
        RootCommand.commandLineFor(new PrivateKeys(environment::get, question -> null), words);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(words);
  }

  private Path folder() throws IOException {
    Path jar = Files.writeString(temp.resolve("hello.jar"), "hello");
    Declaration declaration =
        Declaration.of(
            new ComponentId("acme.hello"), Version.parse("1.2.3"), "acme.Hello", "acme.hello");
    Path folder = temp.resolve("bundle");
    new PreparedBundle(declaration, Map.of("lib/hello.jar", jar)).write(folder);
    return folder;
  }

  @Test
  void bundle_signedWithAKeyOfTheToken_isGenuine() throws IOException {
    assertThat(key).content().startsWith("-----BEGIN MYCELIUM TOKEN PRIVATE KEY-----\n");

    assertThat(run("bundle", "create", folder(), "--key", key)).as(err.toString()).isZero();

    Path bundle = temp.resolve("acme.hello-1.2.3.bundle");
    assertThat(run("bundle", "verify", bundle, "--key", temp.resolve("me.pub")))
        .as(err.toString())
        .isZero();
  }

  @Test
  void key_withoutItsTokenOrPin_isRefusedWithARemedy() throws IOException {
    Path folder = folder();
    environment.remove(KeyFiles.TOKEN_VARIABLE);
    refuses("set MYCELIUM_PKCS11 to a file", folder);
    environment.put(KeyFiles.TOKEN_VARIABLE, temp.resolve("none.cfg").toString());
    refuses("check library, slot and PIN", folder);
    environment.put(KeyFiles.TOKEN_VARIABLE, configuration.toString());
    environment.put(KeyFiles.PASSPHRASE_VARIABLE, "0000");
    refuses("CKR_PIN_INCORRECT", folder);
    environment.remove(KeyFiles.PASSPHRASE_VARIABLE);
    refuses("a passphrase or PIN is needed", folder);
  }

  private void refuses(String message, Path folder) {
    assertThat(run("bundle", "create", folder, "--key", key)).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString()).contains(message).contains("mycelium: ");
  }
}
