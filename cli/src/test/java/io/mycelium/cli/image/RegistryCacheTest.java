package io.mycelium.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RegistryCacheTest {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Map<String, String> served = new ConcurrentHashMap<>();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final Path temp;
  private volatile int missing = 404;

  RegistryCacheTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange call) throws IOException {
    String name = call.getRequestURI().getPath().replaceFirst(".*/", "");
    asked.add(call.getRequestMethod() + " " + name);
    String body = served.get(name);
    if (body == null) {
      call.getResponseHeaders().set("Retry-After", "0");
      call.sendResponseHeaders(missing, -1);
    } else {
      boolean get = call.getRequestMethod().equals("GET");
      call.getResponseHeaders().set("Docker-Content-Digest", digest(body));
      call.sendResponseHeaders(200, get ? 0 : -1);
      if (get) {
        call.getResponseBody().write(body.getBytes(UTF_8));
      }
    }
    call.close();
  }

  private static String digest(String content) {
    return "sha256:" + Digest.of(content.getBytes(UTF_8));
  }

  private String add(String content) {
    served.put(digest(content), content);
    return "{\"digest\":\"%s\",\"size\":%d}".formatted(digest(content), content.length());
  }

  /** Gives the tag to an index whose image has two layers; returns its digest. */
  private String push(String user) {
    String config =
        """
        {"os":"linux","architecture":"arm64","config":{"User":"%s"},"rootfs":{"diff_ids":["%s","%s"]}}"""
            .formatted(user, digest("one"), digest("two"));
    String manifest =
        "{\"config\":%s,\"layers\":[%s,%s]}".formatted(add(config), add("one"), add("two"));
    String index = "{\"manifests\":[%s]}".formatted(add(manifest));
    var _ = add(index);
    served.put("tag", index);
    return digest(index);
  }

  private ContainerImage open(String version) throws IOException {
    asked.clear();
    return new ContainerImage(
        "127.0.0.1:%d/a%s".formatted(server.getAddress().getPort(), version),
        temp,
        "linux-aarch64",
        new RegistryOptions(Map.of("HOME", temp.toString())::get));
  }

  private Path cached(String digest) {
    return temp.resolve(".cache/mycelium/images", digest.substring("sha256:".length()));
  }

  @Test
  void image_thatIsKnown_costsNoPull_untilItsTagMovesOrItsCopyIsDamaged() throws IOException {
    String first = push("first");
    assertThat(open(":tag").user()).isEqualTo("first");
    assertThat(open(":tag").user()).isEqualTo("first");
    assertThat(asked).containsExactly("HEAD tag");

    var _ = push("second");
    assertThat(open(":tag").user()).isEqualTo("second");
    assertThat(open("@" + first).user()).isEqualTo("first");
    assertThat(asked).isEmpty();

    Files.writeString(cached(first), "{}");
    assertThat(open("@" + first).user()).isEqualTo("first");
    assertThat(asked).containsExactly("GET " + first);
  }

  @Test
  void cache_thatCanNotBeWritten_failsNothing() throws IOException {
    Files.createFile(temp.resolve(".cache"));

    assertThat(open("@" + push("me")).user()).isEqualTo("me");
  }

  @Test
  void pullLimit_hasItsOwnAdvice() {
    missing = 429;

    assertThatThrownBy(() -> open(":tag"))
        .hasMessageContaining("limits pulls")
        .hasMessageNotContaining("Check the name");
  }

  @Test
  void layers_ofAFailedDownload_serveTheNextTry_andThenLeaveTheCache() throws IOException {
    ContainerImage image = open("@" + push("me"));
    served.remove(digest("two"));
    assertThatThrownBy(() -> image.layers(Files.createTempDirectory(temp, "a"), _ -> {}, _ -> {}))
        .hasMessageContaining("404");
    var _ = add("two");
    asked.clear();

    assertThat(image.layers(Files.createTempDirectory(temp, "b"), _ -> {}, _ -> {}))
        .map(layer -> Files.readString(layer.file()))
        .containsExactly("one", "two");
    assertThat(asked).containsExactly("GET " + digest("two"));
    assertThat(cached(digest("one"))).doesNotExist();
  }
}
