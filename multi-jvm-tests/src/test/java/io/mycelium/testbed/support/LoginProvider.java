package io.mycelium.testbed.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.SparePorts;
import io.mycelium.testbed.Browser;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An OpenID Connect provider on loopback: NAV's mock-oauth2-server, which Maven fetches. */
public final class LoginProvider implements AutoCloseable {
  private static final String POM =
      """
      <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>provider</artifactId><version>1</version>
      <dependencies><dependency><groupId>no.nav.security</groupId><artifactId>mock-oauth2-server</artifactId><version>3.0.1</version></dependency></dependencies></project>
      """;

  /** The provider's own page would make a browser load fonts from the internet. */
  private static final String PAGE =
      "<form method=post><input name=claims><input name=username><button>Go</button></form>";

  private final int port;
  private final Process process;

  /** Starts it, and waits until it answers. */
  public LoginProvider() {
    try {
      port = SparePorts.next();
      Path folder = Files.createDirectories(Path.of("target", "login-provider")).toAbsolutePath();
      Path pom = Files.writeString(folder.resolve("pom.xml"), POM);
      TestPrograms.done(
          TestPrograms.builder(
              List.of(
                  "mvn",
                  "-q",
                  "-B",
                  "-f",
                  pom.toString(),
                  "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
                  "-DoutputDirectory=jars")));
      ProcessBuilder builder =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-cp",
              folder + "/jars/*",
              "no.nav.security.mock.oauth2.StandaloneMockOAuth2ServerKt");
      builder
          .environment()
          .putAll(
              Map.of(
                  "SERVER_HOSTNAME",
                  "127.0.0.1",
                  "SERVER_PORT",
                  Integer.toString(port),
                  "JSON_CONFIG",
                  TestJson.write(
                      Map.of(
                          "interactiveLogin",
                          true,
                          "httpServer",
                          "NettyWrapper",
                          "loginPagePath",
                          Files.writeString(folder.resolve("login.html"), PAGE).toString()))));
      process =
          builder
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("provider.log").toFile())
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    Waiting.awaitTrue("the provider", Waiting.LIMIT, this::listens);
  }

  private boolean listens() {
    try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The same plan with this provider; the groups {@code staff} and {@code ops} have roles. */
  public FleetPlan trustedBy(FleetPlan plan) {
    return plan.withSetting("mycelium.oidc.issuer", "\"http://127.0.0.1:%d/fleet\"".formatted(port))
        .withSetting("mycelium.oidc.client-id", "mycelium")
        .withSetting("mycelium.oidc.roles.viewer", "[staff]")
        .withSetting("mycelium.oidc.roles.operator", "[ops]");
  }

  /** Logs an operator in, from the dashboard's login page. */
  public static void logInAsAda(Browser browser) {
    browser.click("//button[starts-with(., 'Log in with')]");
    browser.type("//input[@name='claims']", claims("ada@example.org", "ops"));
    browser.type("//input[@name='username']", "ada\n");
    browser.await("aside", "ada@example.org");
  }

  public static String claims(String email, String group) {
    return TestJson.write(Map.of("email", email, "groups", List.of(group)));
  }

  /** Does what a browser would on the provider's page, and follows it to the client. */
  public void logIn(String page, String claims) throws IOException, InterruptedException {
    try (HttpClient browser =
        HttpClient.newBuilder().followRedirects(HttpClient.Redirect.ALWAYS).build()) {
      HttpRequest form =
          HttpRequest.newBuilder(URI.create(page))
              .header("Content-Type", "application/x-www-form-urlencoded")
              .POST(
                  HttpRequest.BodyPublishers.ofString(
                      "username=someone&claims="
                          + URLEncoder.encode(claims, StandardCharsets.UTF_8)))
              .build();
      assertThat(browser.send(form, HttpResponse.BodyHandlers.ofString()).body())
          .contains("terminal");
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
