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

  /** Saves the page narrow, dark and light, and checks that it does not scroll sideways. */
  static void take(Browser browser, String name) throws IOException {
    Path folder = Files.createDirectories(Path.of("target", "screenshots"));
    for (String mode : List.of("narrow", "dark", "light")) {
      int width = mode.equals("narrow") ? 390 : 1280;
      browser.devTools(
          "Emulation.setDeviceMetricsOverride",
          Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
      Map<String, String> scheme =
          Map.of("name", "prefers-color-scheme", "value", mode.equals("dark") ? "dark" : "light");
      browser.devTools("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
      browser.screenshot(folder.resolve("%s-%s.png".formatted(name, mode)));
      assertThat(browser.script("return document.documentElement.scrollWidth").asInt())
          .as("the width of %s, %s", name, mode)
          .isLessThanOrEqualTo(width);
    }
  }
}
