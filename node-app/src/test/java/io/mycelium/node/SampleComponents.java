package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/** Components for a worker that runs from its archive. */
final class SampleComponents {
  private SampleComponents() {}

  /** Writes the program {@code copy}, which copies {@code in.txt} to {@code out.txt}. */
  static void script(Path folder) throws IOException {
    Files.writeString(
        Files.createDirectory(folder).resolve("component.yaml"),
        """
        component: copy
        operations:
          main: {command: [sh, main.sh]}
        """);
    Files.writeString(
        folder.resolve("main.sh"),
        """
        cat "$MYCELIUM_INPUTS/in.txt" >"$MYCELIUM_OUTPUTS/out.txt"
        """);
  }

  /** Prepares {@code painter}: an automatic module in the process tier, which may use AWT. */
  static void painter(Path folder, Path lib) throws IOException {
    Path jar = Files.createDirectories(folder.resolve("content/lib")).resolve("painter.jar");
    Path source =
        Files.writeString(
            folder.resolveSibling("Main.java"),
            """
            package painter;
            import io.mycelium.api.*;
            public final class Main implements Component {
              public void start(ComponentContext context) {}
              public byte[] run(TaskContext task) {
                String result = task.operation().equals("paint")
                    ? new java.awt.Point(1, 2).toString()
                    : System.getProperty("java.home") + " " + System.getProperty("sun.java.command");
                return result.getBytes();
              }
            }
            """);
    String classes = folder.resolveSibling("classes").toString();
    String api = lib.resolve("component-api-" + Component.API_VERSION + ".jar").toString();
    run("javac", "-cp", api, "-d", classes, source.toString());
    run("jar", "--create", "--file", jar.toString(), "-C", classes, ".");
    Files.writeString(
        folder.resolve("declaration.json"),
        """
        {"prepared": 1, "component": "painter", "version": "1.0.0", "mainClass": "painter.Main",
         "moduleName": "painter", "api": "[0.1.0,0.2.0)", "platform": "any", "dependencies": [],
         "provides": [], "requires": [], "retentionSeconds": 60, "memoryBytes": 33554432,
         "isolation": "process", "operations": {"paint": "Uses AWT.", "where": "Names its JVM."}}
        """);
  }

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
