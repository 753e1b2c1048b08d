package io.mycelium.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import java.nio.file.Path;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;

/** The tutorial's component, which is the first that a newcomer puts into a host. */
final class TemplateTest extends HostFixture {
  private static final String SOURCES = "../components/template/src/main/java/";

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.err, System.err, arguments))
        .isZero();
  }

  @Test
  void greet_worksWithoutTheStoreOfAFleet() throws Exception {
    Path api = Path.of(Component.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String classes = home.resolve("classes").toString();
    Path jar = home.resolve("hello.jar");
    run(
        "javac",
        "-p",
        api.toString(),
        "-d",
        classes,
        SOURCES + "module-info.java",
        SOURCES + "acme/hello/Hello.java");
    run("jar", "cf", jar.toString(), "-C", classes, ".");
    publisher.publish(
        Declaration.of(
            new ComponentId("hello"), Version.parse("1.0.0"), "acme.hello.Hello", "acme.hello"),
        Map.of("hello.jar", jar));

    byte[] result =
        start(builder()).run("hello", "*", "greet", "{\"name\": \"Ada\"}".getBytes(UTF_8));

    assertThat(result).asString(UTF_8).isEqualTo("{\"greeting\":\"Hello, Ada\"}");
  }
}
