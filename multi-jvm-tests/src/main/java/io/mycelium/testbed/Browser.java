package io.mycelium.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A headless Chromium, driven over the W3C WebDriver protocol. Both {@code chromium} and {@code
 * chromedriver} come from the PATH; nothing is downloaded, and no host name resolves.
 */
public final class Browser implements AutoCloseable {
  private static final Pattern PORT = Pattern.compile("started successfully on port (\\d+)\\.");
  private static final List<String> FLAGS =
      List.of(
          "--headless",
          "--disable-gpu",
          "--disable-quic",
          "--no-first-run",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-sync",
          "--no-proxy-server",
          "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
          "--window-size=1280,900");

  private final HttpClient http = NodeApi.clientBuilder().build();
  private final Process driver;
  private String session = "";

  private Browser(Process driver) {
    this.driver = driver;
  }

  /** Starts a browser with an empty profile, which it keeps with its log in a new folder. */
  public static Browser start(Path folder) throws IOException {
    Path log = Files.createDirectories(folder).resolve("chromedriver.log");
    List<String> flags = new ArrayList<>(FLAGS);
    flags.add("--user-data-dir=" + folder.resolve("profile"));
    if (new UnixSystem().getUid() == 0) {
      flags.add("--no-sandbox");
    }
    Map<String, Object> wanted =
        Map.of(
            "goog:chromeOptions", Map.of("binary", onPath("chromium", "chromium"), "args", flags),
            "goog:loggingPrefs", Map.of("browser", "SEVERE"),
            "timeouts", Map.of("script", Waiting.LIMIT.toMillis()));
    Browser browser =
        new Browser(
            new ProcessBuilder(onPath("chromedriver", "chromium-driver"), "--port=0")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
    try {
      String port = Waiting.awaitPresent("the port in " + log, Waiting.LIMIT, () -> port(log));
      browser.session = "http://127.0.0.1:%s/session".formatted(port);
      JsonNode created = browser.post("", Map.of("capabilities", Map.of("alwaysMatch", wanted)));
      browser.session += "/" + created.path("sessionId").asText();
      return browser;
    } catch (RuntimeException e) {
      browser.kill();
      throw e;
    }
  }

  private static String onPath(String program, String debianPackage) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(
            () -> new FleetException("no %s: apt-get install %s".formatted(program, debianPackage)))
        .toString();
  }

  private static Optional<String> port(Path log) {
    try {
      return PORT.matcher(Files.readString(log)).results().findFirst().map(is -> is.group(1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Navigates to a URL. */
  public void open(String url) {
    post("/url", Map.of("url", url));
  }

  /** Runs the body of a function in the page, and waits for it if it returns a promise. */
  public JsonNode script(String body, Object... arguments) {
    return post("/execute/sync", Map.of("script", body, "args", List.of(arguments)));
  }

  /** The text of the elements that a CSS selector finds, one after the other. */
  public String text(String selector) {
    String all = "return [...document.querySelectorAll(arguments[0])]";
    return script(all + ".map(each => each.innerText).join('\\n')", selector).asText();
  }

  /** Waits until the elements that a CSS selector finds contain each of these texts. */
  public void await(String selector, String... texts) {
    try {
      Waiting.awaitTrue(
          "%s in '%s'".formatted(List.of(texts), selector),
          Waiting.LIMIT,
          () -> Stream.of(texts).allMatch(text(selector)::contains));
    } catch (FleetException e) {
      throw new FleetException(
          "%s; the page has:\n%s\n%s".formatted(e.getMessage(), text("body"), errors()), e);
    }
  }

  /** Clicks the first element that an XPath finds, as soon as there is one. */
  public void click(String xpath) {
    onElement(xpath, "click", Map.of());
  }

  /** Types into the first element that an XPath finds; WebDriver defines codes for other keys. */
  public void type(String xpath, String keys) {
    onElement(xpath, "value", Map.of("text", keys));
  }

  private void onElement(String xpath, String command, Map<String, String> body) {
    Waiting.awaitTrue(
        "%s on %s".formatted(command, xpath),
        Waiting.LIMIT,
        () -> {
          JsonNode found = send("POST", "/element", Map.of("using", "xpath", "value", xpath));
          String id = found.has("error") ? "" : found.elements().next().asText();
          return !id.isEmpty()
              && !send("POST", "/element/%s/%s".formatted(id, command), body).has("error");
        });
  }

  /** Runs a command of the DevTools protocol, for example one that emulates a small screen. */
  public JsonNode devTools(String command, Map<String, ?> parameters) {
    return post("/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
  }

  /** Saves the window as a PNG file. */
  public void screenshot(Path file) throws IOException {
    String png = devTools("Page.captureScreenshot", Map.of()).path("data").asText();
    Files.write(file, Base64.getDecoder().decode(png));
  }

  /** The errors in the console since the last call, except for failed requests. */
  public List<String> errors() {
    return Json.items(post("/se/log", Map.of("type", "browser"))).stream()
        .filter(entry -> !entry.path("source").asText().equals("network"))
        .map(entry -> entry.path("message").asText())
        .toList();
  }

  private JsonNode post(String path, Object body) {
    JsonNode value = send("POST", path, body);
    if (value.has("error") && value.has("stacktrace")) {
      throw new FleetException("%s failed: %s".formatted(path, value.path("message").asText()));
    }
    return value;
  }

  private JsonNode send(String method, String path, Object body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(session + path))
            .timeout(Waiting.LIMIT.multipliedBy(2))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(Json.write(body)))
            .build();
    try {
      return Json.parse(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
          .path("value");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw Processes.interrupted(e);
    }
  }

  @Override
  public void close() {
    try {
      send("DELETE", "", Map.of());
    } finally {
      kill();
    }
  }

  private void kill() {
    driver.descendants().forEach(ProcessHandle::destroyForcibly);
    driver.destroyForcibly();
    http.shutdownNow();
  }
}
