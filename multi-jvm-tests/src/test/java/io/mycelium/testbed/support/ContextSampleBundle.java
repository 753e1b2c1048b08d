package io.mycelium.testbed.support;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.testbed.TestJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The harness's sample component, which uses most of the context. */
public final class ContextSampleBundle {
  private static final String SOURCE =
      "component-kit/src/test/java/io/mycelium/kit/harness/sample/ContextSample.java";

  private ContextSampleBundle() {}

  /** Compiles it as the component {@code sample}, and returns its prepared folder. */
  public static Path prepare(Path home, Path work) throws IOException {
    String source =
        Files.readString(home.resolve(SOURCE))
            .replaceFirst("package .*;", "package demo;")
            .replaceAll("import org.jspecify.*;|@Nullable ", "")
            .replace("ContextSample", "Main");
    Path prepared = new WrittenComponent("sample", "1.0.0", source, "", "", "").prepare(home, work);
    Path file = prepared.resolve("declaration.json");
    ObjectNode declared = (ObjectNode) TestJson.parse(Files.readString(file));
    declared.put("dataBytes", 2L << 30).putArray("permissions").add("submit-tasks");
    declared.putObject("operations");
    Files.writeString(file, TestJson.write(declared));
    return prepared;
  }
}
