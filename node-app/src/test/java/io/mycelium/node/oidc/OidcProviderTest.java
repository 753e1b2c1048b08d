package io.mycelium.node.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.source.access.Credentials;
import io.mycelium.distribution.source.access.Proxies;
import io.mycelium.distribution.source.access.ProxySettings;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.machine.settings.OidcSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A provider that only a proxy with a password reaches; one server plays both. */
@Tag("servers")
final class OidcProviderTest {
  private static final URI REDIRECT = URI.create("http://127.0.0.1/callback");

  private final Map<String, String> documents = new ConcurrentHashMap<>();
  private final HttpServer proxy =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final String issuer = "http://127.0.0.1:" + proxy.getAddress().getPort();

  OidcProviderTest() throws IOException {}

  @BeforeEach
  void start() {
    documents.put(
        "/.well-known/openid-configuration",
        """
        {"issuer": "%1$s", "authorization_endpoint": "%1$s/login", "token_endpoint": "%1$s/token",
         "jwks_uri": "%1$s/keys", "subject_types_supported": ["public"]}"""
            .formatted(issuer));
    proxy.createContext("/", this::answer);
    proxy.start();
  }

  @AfterEach
  void stop() {
    proxy.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      boolean admitted =
          new Credentials("ada", "hidden")
              .basic()
              .equals(exchange.getRequestHeaders().getFirst("Proxy-Authorization"));
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(admitted ? 200 : 407, 0);
      String document = documents.getOrDefault(exchange.getRequestURI().getPath(), "");
      exchange.getResponseBody().write(document.getBytes(StandardCharsets.UTF_8));
    }
  }

  private OidcProvider provider(String named, String login) {
    return providerBehind(issuer.replace("//", "//" + login + "@"), named);
  }

  private static OidcProvider providerBehind(String proxy, String named) {
    Optional<String> address = Optional.of(proxy);
    return new OidcProvider(
        new OidcSettings(
            URI.create(named), "fleet", null, List.of(), "sub", "groups", Map.of(), Duration.ZERO),
        new Proxies(new ProxySettings(address, Optional.empty()), _ -> null));
  }

  private void issue(String token) {
    documents.put(
        "/token",
        "{\"access_token\": \"a\", \"token_type\": \"Bearer\", \"id_token\": \"%s\"}"
            .formatted(token));
  }

  @Test
  void login_behindAProxy_takesEcdsa_andNamesTheRemedyForEdDsa()
      throws JOSEException, ParseException {
    OidcProvider provider = provider(issuer, "ada:hidden");
    SecurityApi.LoginStart start = provider.start(REDIRECT);
    String nonce = start.url().replaceFirst(".*nonce=([^&]*).*", "$1");
    JWTClaimsSet claims =
        JWTClaimsSet.parse(
            Map.of(
                "iss", issuer, "sub", "ada", "aud", "fleet", "nonce", nonce, "iat", 1L, "exp",
                1L << 34));
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims);
    token.sign(new ECDSASigner(key));
    documents.put("/keys", new JWKSet(key).toString());

    issue(token.serialize());
    assertThat(provider.finish("code", start.verifier(), REDIRECT)).containsEntry("sub", "ada");

    issue(
        token
            .serialize()
            .replaceFirst("[^.]*", Base64URL.encode("{\"alg\":\"EdDSA\"}").toString()));
    assertThatThrownBy(() -> provider.finish("code", start.verifier(), REDIRECT))
        .hasMessageContainingAll("EdDSA", "RS256");
  }

  @Test
  void start_behindTinyproxy_sendsItsLogin(@TempDir Path work) {
    String tinyproxy = Software.program("tinyproxy", "tinyproxy-bin");
    try (Software.Server real =
        Software.serve(
            work,
            port -> {
              String settings =
                  "Port %d\nListen 127.0.0.1\nBasicAuth bob secret\nUpstream http ada:hidden@127.0.0.1:%d\n"
                      .formatted(port, proxy.getAddress().getPort());
              Path file = Files.writeString(work.resolve("tinyproxy.conf"), settings);
              return List.of(tinyproxy, "-d", "-c", file.toString());
            })) {
      String at = "127.0.0.1:" + real.port();

      assertThat(providerBehind("bob:secret@" + at, issuer).start(REDIRECT).url())
          .startsWith(issuer + "/login");
      assertThatThrownBy(() -> providerBehind(at, issuer).start(REDIRECT))
          .hasMessageContaining("no access through the proxy");
    }
  }

  @Test
  void start_withAWrongPasswordOrIssuer_saysWhich_andHidesThePassword() {
    assertThatThrownBy(() -> provider(issuer, "eve:hidden").start(REDIRECT))
        .hasMessageContainingAll("through the proxy", "HTTPS_PROXY")
        .hasMessageNotContaining("hidden");
    assertThatThrownBy(() -> provider(issuer + "/", "ada:hidden").start(REDIRECT))
        .hasMessageContaining("it calls itself " + issuer);
  }
}
