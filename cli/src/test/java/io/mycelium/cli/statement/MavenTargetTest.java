package io.mycelium.cli.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.cli.release.SourceOptions;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.source.PieceFile;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.Sources;
import io.mycelium.distribution.trust.SigningKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class MavenTargetTest {
  @TempDir private Path temp;

  private Path bundle() throws IOException {
    Path content = Files.write(temp.resolve("content"), new byte[3 << 20]);
    Path bundle = temp.resolve("acme.hello-1.0.0.bundle");
    BundleWriter.write(
        Declaration.of(
            new ComponentId("acme.hello"), Version.parse("1.0.0"), "acme.Hello", "acme.hello"),
        Map.of("lib/content", content),
        SigningKey.generate(new SecureRandom()),
        bundle);
    return bundle;
  }

  private static ContentLayout layoutOf(Path bundle) throws IOException {
    try (BundleReader reader = BundleReader.open(bundle)) {
      return ContentLayout.of(ComponentSignatureVerifier.claim(reader.envelope()));
    }
  }

  @Test
  void target_withWhatMavenDoesNotTake_isRefusedWithTheRemedy() {
    URI address = URI.create("maven+https://repo.example/#com.acme");
    SourceOptions options = new SourceOptions();
    new CommandLine(options).parseArgs("--ca", "ca.pem");
    assertThatThrownBy(() -> new MavenTarget(options.of(address)))
        .hasMessageContainingAll("--ca", "JAVA_TOOL_OPTIONS=-Djavax.net.ssl.trustStore=FILE");
    SourceOptions others = new SourceOptions();
    new CommandLine(others).parseArgs("--host", "cdn.example");
    assertThatThrownBy(() -> new MavenTarget(others.of(address)))
        .hasMessageContainingAll("--host does not apply", "cdn.example");
  }

  @Test
  void put_ofABundle_isFoundOverHttp_withTheListOfItsPiecesBesideIt() throws IOException {
    Path repository = temp.resolve("m2");
    Path bundle = bundle();
    ContentLayout layout = layoutOf(bundle);
    URI folder = URI.create("maven+" + repository.toUri() + "#com.acme");
    Path pieces = repository.resolve("com/acme/acme.hello/1.0.0/acme.hello-1.0.0.pieces");
    try (MavenTarget target = new MavenTarget(SourceSettings.of(folder))) {
      assertThat(target.put(layout, bundle)).isTrue();
      Files.delete(pieces);
      assertThat(target.put(layout, bundle)).as("where only the list is missing").isFalse();
    }

    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpServer server =
        SimpleFileServer.createFileServer(any, repository, SimpleFileServer.OutputLevel.NONE);
    server.start();
    int port = server.getAddress().getPort();
    URI address = URI.create("maven+http://127.0.0.1:%d/#com.acme".formatted(port));
    try (SourceSession session = Sources.open(SourceSettings.of(address)).session(layout)) {
      assertThat(session.available().isComplete()).isTrue();
      ByteBuffer chunk = ByteBuffer.allocate(layout.span(0).lengthBytes());
      session.fetch(0, chunk);
      assertThat(Digest.of(chunk.flip())).isEqualTo(layout.span(0).digest());
    } finally {
      server.stop(0);
    }
    assertThat(pieces).hasSameBinaryContentAs(PieceFile.of(bundle));
  }

  @Test
  void put_throughAProxyIntoABusyRepositoryThatHidesItself_usesBothLogins() throws IOException {
    Map<String, byte[]> stored = new ConcurrentHashMap<>();
    AtomicBoolean busy = new AtomicBoolean(true);
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            Headers headers = exchange.getRequestHeaders();
            int status = 404;
            if (!"Basic cDpx".equals(headers.getFirst("Proxy-Authorization"))) {
              exchange.getResponseHeaders().set("Proxy-Authenticate", "Basic realm=\"proxy\"");
              status = 407;
            } else if (!"Basic dTpz".equals(headers.getFirst("Authorization"))) {
              status = 403;
            } else if (exchange.getRequestMethod().equals("PUT") && busy.getAndSet(false)) {
              exchange.getResponseHeaders().set("Retry-After", "0");
              status = 503;
            } else if (exchange.getRequestMethod().equals("PUT")) {
              stored.put(exchange.getRequestURI().toString(), body);
              status = 201;
            }
            exchange.sendResponseHeaders(status, -1);
          }
        });
    proxy.start();
    String server = "<server><id>m2</id><username>u</username><password>s</password></server>";
    Path settings =
        Files.writeString(
            temp.resolve("settings.xml"), "<settings><servers>" + server + "</servers></settings>");
    SourceOptions options = new SourceOptions();
    String at = "127.0.0.1:" + proxy.getAddress().getPort();
    new CommandLine(options)
        .parseArgs(
            "--login=" + settings,
            "--server=m2",
            "--proxy=" + at,
            "--proxy-login=" + Files.writeString(temp.resolve("proxy"), "p:q"));
    Path bundle = bundle();
    String repository = "http://" + at.replace("127.0.0.1", "localhost");
    try (MavenTarget target =
        new MavenTarget(options.of(URI.create("maven+" + repository + "/#com.acme")))) {
      assertThat(target.put(layoutOf(bundle), bundle)).isTrue();
    } finally {
      proxy.stop(0);
    }
    assertThat(stored.get(repository + "/com/acme/acme.hello/1.0.0/acme.hello-1.0.0.bundle"))
        .isEqualTo(Files.readAllBytes(bundle));
  }
}
