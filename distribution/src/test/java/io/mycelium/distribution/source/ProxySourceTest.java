package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.download.Fetched;
import io.mycelium.distribution.download.SignedSample;
import io.mycelium.distribution.software.Nginx;
import io.mycelium.distribution.software.Registry;
import io.mycelium.distribution.software.Software;
import io.mycelium.distribution.software.TestCertificate;
import io.mycelium.distribution.source.access.ProxySettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sources behind a real proxy that wants a login. */
@Tag("servers")
class ProxySourceTest {
  @TempDir Path folder;

  /** A JVM of its own, because the JDK reads its settings for names and tunnels only once. */
  static final class Client {
    private Client() {}

    /** Takes an address, and perhaps a proxy and a certificate; mirrors to a registry first. */
    public static void main(String[] arguments) throws IOException {
      Path work = Files.createTempDirectory(Path.of("").toAbsolutePath(), "client");
      SignedSample sample = SignedSample.in(work);
      boolean explicit = arguments.length > 1;
      SourceSettings settings =
          new SourceSettings(
              URI.create(arguments[0]),
              explicit ? Optional.of(Path.of(arguments[2])) : Optional.empty(),
              Optional.empty(),
              Set.of("*.storage.test"),
              Optional.empty(),
              Optional.empty(),
              explicit
                  ? new ProxySettings(Optional.of(arguments[1]), Optional.of(Path.of("login")))
                  : ProxySettings.DEFAULT);
      if (arguments[0].startsWith("oci")) {
        try (BundleTarget target = Sources.target(settings)) {
          target.put(sample.layout(), sample.file());
        }
      }
      Source source = Sources.open(settings);
      System.err.println(
          "fetched " + Fetched.from(source, sample, work.resolve("cache")).transferredBytes());
    }
  }

  /** Runs a client that can resolve no name and has one environment variable. */
  private void assertClientFetches(String variable, String... arguments) throws IOException {
    Path hosts = Files.writeString(folder.resolve("hosts"), "");
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-i",
                variable,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                Client.class.getName()));
    command.addAll(List.of(arguments));
    assertThat(Software.run(folder, command)).contains("fetched 700000");
  }

  private Path work(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  private Software.Server proxy(String more) throws IOException {
    String tinyproxy = Software.program("tinyproxy", "tinyproxy-bin");
    Path work = work("proxy");
    return Software.serve(
        work,
        port -> {
          String configuration =
              "Port %d%nListen 127.0.0.1%nTimeout 60%nLogLevel Connect%nBasicAuth fleet secret%n%s%n"
                  .formatted(port, more);
          Path file = Files.writeString(work.resolve("tinyproxy.conf"), configuration);
          return List.of(tinyproxy, "-d", "-c", file.toString());
        });
  }

  @Test
  void registry_whoseNamesOnlyTheProxyOfTheEnvironmentKnows_isWrittenAndRead() throws IOException {
    try (HostedRegistry registry = new HostedRegistry();
        Software.Server proxy = proxy("Upstream http " + registry.host())) {
      registry.habit =
          exchange -> {
            URI asked = exchange.getRequestURI();
            return "registry.test".equals(asked.getHost())
                && asked.getPath().contains("/blobs/sha256")
                && HostedRegistry.answer(
                    exchange, 307, "Location", "http://eu.storage.test" + asked.getPath());
          };

      assertClientFetches(
          "HTTP_PROXY=http://fleet:secret@127.0.0.1:" + proxy.port(),
          "oci+http://registry.test/fleet");

      assertThat(registry.requests).anyMatch(line -> line.startsWith("GET http://eu.storage.test"));
    }
  }

  @Test
  void webServer_overHttps_isReachedThroughATunnelWithALogin() throws Exception {
    Path files = work("files");
    SignedSample.in(files);
    Files.writeString(folder.resolve("login"), "fleet:secret\r\n");
    Path work = work("nginx");
    TestCertificate certificate = TestCertificate.in(work);
    String server =
        "ssl_certificate %s; ssl_certificate_key %s; if ($http_proxy_authorization) { return 400; }"
            .formatted(certificate.certificateFile(), certificate.keyFile());
    try (Software.Server nginx = Nginx.over(files, work, "ssl", server);
        Software.Server proxy = proxy("")) {
      assertClientFetches(
          "NO_PROXY=*",
          "https://127.0.0.1:%d/".formatted(nginx.port()),
          "127.0.0.1:" + proxy.port(),
          certificate.certificateFile().toString());

      assertThat(folder.resolve("proxy/server.log"))
          .content()
          .contains("CONNECT 127.0.0.1:" + nginx.port());
    }
  }

  @Test
  void registry_behindTheProxyOfTheSource_needsItsLogin() throws IOException {
    SignedSample sample = SignedSample.in(folder);
    try (Software.Server registry = Registry.in(work("registry"), "");
        Software.Server proxy = proxy("")) {
      String address = "://127.0.0.1:%d/fleet".formatted(registry.port());
      String at = "127.0.0.1:" + proxy.port();
      SourceSettings knowing = through("fleet:secret@" + at, "oci+http" + address);
      try (BundleTarget target = Sources.target(knowing)) {
        assertThat(target.put(sample.layout(), sample.file())).isTrue();
      }
      assertThat(
              Fetched.from(Sources.open(knowing), sample, folder.resolve("cache"))
                  .transferredBytes())
          .isEqualTo(sample.layout().contentBytes());

      for (String scheme : List.of("oci+http", "oci")) {
        try (SourceSession session =
            Sources.open(through(at, scheme + address)).session(sample.layout())) {
          assertThatThrownBy(session::available)
              .hasMessageContainingAll("through the proxy http://" + at, "'proxy-login'");
        }
      }
    }
  }

  @Test
  void tunnel_thatTheProxyRefuses_isAskedForOnce() throws IOException {
    SignedSample sample = SignedSample.in(folder);
    try (Software.Server proxy = proxy("ConnectPort 443")) {
      String address = "oci://127.0.0.1:%d/fleet".formatted(proxy.port());
      Source source = Sources.open(through("fleet:secret@127.0.0.1:" + proxy.port(), address));
      try (SourceSession session = source.session(sample.layout())) {
        assertThatThrownBy(session::available).hasMessageContaining("403");
      }
      assertThat(folder.resolve("proxy/server.log")).content().containsOnlyOnce("CONNECT 127.");
    }
  }

  private static SourceSettings through(String proxy, String address) {
    return new SourceSettings(
        URI.create(address),
        Optional.empty(),
        Optional.empty(),
        Set.of(),
        Optional.empty(),
        Optional.empty(),
        new ProxySettings(Optional.of(proxy), Optional.empty()));
  }
}
