package io.mycelium.node.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KubeconfigTest {
  private static final String TEXT =
      """
      current-context: second
      contexts:
      - {name: first, context: {cluster: other, user: other}}
      - {name: second, context: {cluster: home, user: me, namespace: apps}}
      clusters:
      - {name: other, cluster: {server: "https://other.example", insecure-skip-tls-verify: true}}
      - {name: home, cluster: {server: "https://127.0.0.1:6443/", certificate-authority-data: UEVN}}
      users:
      - {name: me, user: {token: hunter2}}
      """;
  private static final Kubeconfig MEANT =
      new Kubeconfig("https://127.0.0.1:6443", "apps", "PEM", "", "", "hunter2");

  private static Kubeconfig secret(String text) {
    return Kubeconfig.ofSecret(text.getBytes(UTF_8), "kubeconfig");
  }

  @Test
  void secret_inAnyEncoding_givesTheCurrentContext() {
    assertThat(secret(TEXT)).isEqualTo(MEANT);
    assertThat(secret("\uFEFF" + TEXT.replace("\n", "\r\n"))).isEqualTo(MEANT);
    assertThat(Kubeconfig.ofSecret(TEXT.getBytes(UTF_16), "kubeconfig")).isEqualTo(MEANT);
    assertThat(MEANT.toString()).doesNotContain("hunter2");
  }

  @Test
  void file_thatNamesOthers_isWrittenWithoutThem(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("ca.crt"), "PEM");
    Files.writeString(folder.resolve("token"), "hunter2\r\n");
    Path file =
        Files.writeString(
            folder.resolve("config"),
            TEXT.replace("-data: UEVN", ": ca.crt").replace("token: hunter2", "tokenFile: token"));

    assertThat(secret(Kubeconfig.read(file).text())).isEqualTo(MEANT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          token: hunter2          | token: hunter2, exec: {command: x} | 'exec' is not supported
          token: hunter2          | tokenFile: token       | 'tokenFile' names a file
          token: hunter2          | token: "hunter2\\nx"   | its token has spaces
          token: hunter2          | token: "hunter2        | not YAML at line
          token: hunter2          | client-key-data: UEVN  | neither a token nor a certificate
          UEVN                    | hunter2!               | is not Base64
          https://127             | http://127             | not like https://HOST:PORT
          https://127             | https://me:hunter2@127 | not like https://HOST:PORT
          cluster: home           | cluster: other         | 'insecure-skip-tls-verify' is not
          current-context: second | kind: Config           | no current context
          """)
  void secret_thatIsWrong_isRefusedWithoutQuotingIt(String from, String to, String why) {
    assertThatThrownBy(() -> secret(TEXT.replace(from, to)))
        .hasMessageContainingAll("the secret 'kubeconfig'", why, "kubectl config view")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }

  @Test
  void authority_thatIsNoCertificate_isRefused() {
    assertThatThrownBy(() -> ClientTls.context(MEANT)).hasMessageContaining("not PEM");
  }
}
