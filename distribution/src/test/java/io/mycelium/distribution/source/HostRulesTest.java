package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostRulesTest {
  private static final Map<String, String> ADDRESSES =
      Map.of(
          "repo.example", "192.0.2.1",
          "cdn.example", "198.51.100.7",
          "inside.example", "10.1.2.3",
          "other-inside.example", "fd00::5",
          "metadata.example", "169.254.169.254",
          "here.example", "127.0.0.1");

  private static HostRules rules(String home, String... hosts) {
    return new HostRules(
        URI.create(home),
        Set.of(hosts),
        host -> new InetAddress[] {InetAddress.getByName(ADDRESSES.get(host))},
        address -> false);
  }

  private static void assertRefused(HostRules rules, String from, String to, String why) {
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(() -> rules.follow(URI.create(from), to, "redirects"))
        .withMessageContainingAll(from, "redirects", why);
  }

  @Test
  void follow_onTheSameHostOrToANamedOne_goesThere() {
    HostRules rules = rules("https://repo.example/x/", "cdn.example");
    URI from = URI.create("https://repo.example/x/a.bundle");
    assertThat(rules.follow(from, "/y", "redirects"))
        .isEqualTo(URI.create("https://repo.example/y"));
    assertThat(rules.follow(from, "https://repo.example:443/y", "redirects").getPath())
        .isEqualTo("/y");
    assertThat(rules.follow(from, "https://cdn.example/y", "redirects").getHost())
        .isEqualTo("cdn.example");
  }

  @Test
  void follow_toWhatIsNoWebServerOrAnotherOne_isRefused() {
    HostRules rules = rules("https://repo.example/x/", "cdn.example");
    String from = "https://repo.example/x/a.bundle";
    assertRefused(rules, from, "file:///etc/passwd", "is not an HTTP URL");
    assertRefused(rules, from, "ftp://repo.example/x", "is not an HTTP URL");
    assertRefused(rules, from, "https://elsewhere.example/x", "add it to 'hosts'");
    assertRefused(rules, from, "https://repo.example:8443/x", "add it to 'hosts'");
    assertRefused(rules, from, "http://cdn.example/x", "from https to");
  }

  @Test
  void follow_intoANetworkWhereTheSourceIsNot_isRefusedThoughTheHostIsNamed() {
    String[] named = {"inside.example", "other-inside.example", "metadata.example", "here.example"};
    HostRules outside = rules("http://repo.example/", named);
    assertRefused(outside, "http://repo.example/a", "http://inside.example/", "PRIVATE");
    assertRefused(outside, "http://repo.example/a", "http://other-inside.example/", "PRIVATE");
    assertRefused(outside, "http://repo.example/a", "http://metadata.example/", "LINK_LOCAL");
    assertRefused(outside, "http://repo.example/a", "http://here.example/", "LOOPBACK");

    HostRules inside = rules("http://inside.example/", named);
    URI from = URI.create("http://inside.example/a");
    assertThat(inside.follow(from, "http://other-inside.example/b", "redirects").getPath())
        .isEqualTo("/b");
    assertRefused(inside, "http://inside.example/a", "http://here.example/", "LOOPBACK");
  }

  @Test
  void follow_toAHostBelowANamedSuffix_goesThere_butNotToOneThatOnlyEndsSo() {
    HostRules rules = unresolved(true, "*.Storage.example");
    String from = "https://repo.example/a";
    assertThat(rules.follow(URI.create(from), "https://a.b.storage.example/x", "redirects"))
        .hasHost("a.b.storage.example");
    assertRefused(rules, from, "https://otherstorage.example/x", "add it to 'hosts'");
    assertRefused(rules, from, "https://storage.example.org/x", "add it to 'hosts'");
  }

  @Test
  void follow_whereOnlyAProxyResolvesNames_stillRefusesPrivateNetworks() {
    String from = "https://repo.example/a";
    HostRules proxied = unresolved(true, "cdn.example", "10.0.0.1", "db.localhost");
    assertThat(proxied.follow(URI.create(from), "https://cdn.example/x", "redirects"))
        .hasPath("/x");
    assertRefused(proxied, from, "https://10.0.0.1/", "PRIVATE");
    assertRefused(proxied, from, "https://db.localhost/", "LOOPBACK");
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(
            () ->
                unresolved(false, "cdn.example")
                    .follow(URI.create(from), "https://cdn.example/x", "redirects"))
        .withMessageContaining("has no address");
  }

  @Test
  void again_whenTheNameNowHasAPrivateAddress_isRefused() {
    HostRules rules = rules("http://repo.example/", "inside.example");
    assertThatExceptionOfType(SourceException.class)
        .isThrownBy(
            () ->
                rules.again(
                    URI.create("http://repo.example/a"), URI.create("http://inside.example/")))
        .withMessageContaining("PRIVATE");
  }

  /** The rules of a node that can resolve no name. */
  private static HostRules unresolved(boolean proxied, String... hosts) {
    return new HostRules(
        URI.create("https://repo.example/"),
        Set.of(hosts),
        host -> {
          if (!Character.isDigit(host.charAt(0))) {
            throw new UnknownHostException(host);
          }
          return new InetAddress[] {InetAddress.ofLiteral(host)};
        },
        address -> proxied);
  }
}
