package io.mycelium.testbed.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.testbed.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Pictures of the dashboard's pages in {@code target/screenshots}. */
final class Screenshots {
  private Screenshots() {}

  /** Saves the top of the page. */
  static void take(Browser browser, String name) throws IOException {
    take(browser, name, "body");
  }

  /**
   * Saves the page from an element on, narrow and wide, dark and light. Checks that it does not
   * scroll sideways.
   */
  static void take(Browser browser, String name, String selector) throws IOException {
    Path folder = Files.createDirectories(Path.of("target", "screenshots"));
    for (String mode : List.of("narrow-dark", "narrow", "dark", "light")) {
      int width = mode.startsWith("narrow") ? 390 : 1280;
      browser.devTools(
          "Emulation.setDeviceMetricsOverride",
          Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
      Map<String, String> scheme =
          Map.of("name", "prefers-color-scheme", "value", mode.endsWith("dark") ? "dark" : "light");
      browser.devTools("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
      browser.script("document.querySelector(arguments[0]).scrollIntoView()", selector);
      browser.screenshot(folder.resolve("%s-%s.png".formatted(name, mode)));
      assertThat(browser.script("return document.documentElement.scrollWidth").asInt())
          .as("the width of %s, %s", name, mode)
          .isLessThanOrEqualTo(width);
    }
  }
}
