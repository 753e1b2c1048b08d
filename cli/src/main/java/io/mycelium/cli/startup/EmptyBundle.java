package io.mycelium.cli.startup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.fleet.api.Json;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.SlotStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The component that does nothing, as the build has prepared it.
 *
 * @param folder the folder of the prepared bundle
 * @param prepared its declaration and files
 */
public record EmptyBundle(Path folder, PreparedBundle prepared) {
  public static final String COMPONENT = "empty";

  /** The name of the component's empty operation. */
  public static final String OPERATION = "nothing";

  private static final long QUOTA_BYTES = 1_000_000;
  private static final NodeId NODE = new NodeId("ab".repeat(32));

  /** Reads the prepared bundle below the project's folder. */
  public static EmptyBundle in(Path home) throws IOException {
    Path folder = home.resolve("components/" + COMPONENT + "/target/bundle");
    if (!Files.isDirectory(folder)) {
      throw new RunFailedException(folder + " is not there: build the project first");
    }
    return new EmptyBundle(folder, PreparedBundle.read(folder));
  }

  /**
   * Writes a prepared bundle as {@code bundle create} takes it.
   *
   * @param target a folder that does not exist yet
   * @param more further content for the bundle
   */
  public void copy(Path target, String version, byte[] more) throws IOException {
    Path content = target.resolve(PreparedBundle.CONTENT);
    for (Map.Entry<String, Path> file : prepared.files().entrySet()) {
      Path copy = content.resolve(file.getKey());
      Files.createDirectories(copy.resolveSibling(""));
      Files.copy(file.getValue(), copy);
    }
    Files.write(content.resolve("more.bin"), more);
    ObjectNode declaration =
        Json.MAPPER.readValue(
            Files.readAllBytes(folder.resolve(PreparedBundle.DECLARATION)), ObjectNode.class);
    declaration.put("version", version);
    Files.writeString(target.resolve(PreparedBundle.DECLARATION), Json.write(declaration));
  }

  /** The WebAssembly build of the component, which has the same operation. */
  public static EmptyBundle wasm(Path home) throws IOException {
    Path folder = home.resolve("components/word-count-wasm/bundle");
    return new EmptyBundle(folder, PreparedBundle.read(folder));
  }

  /** A request to load the component under a name, with its folders below {@code work}. */
  public LoadRequest load(String name, Path work) {
    return new LoadRequest(
        new ComponentId(name),
        Version.parse("1.0.0"),
        1,
        NODE,
        prepared.declaration().mainClass(),
        prepared.files().values().stream()
            .filter(
                file -> file.toString().endsWith(prepared.declaration().isolation().codeSuffix()))
            .toList(),
        new SlotStorage(
            work.resolve("scratch").resolve(name),
            QUOTA_BYTES,
            work.resolve("data").resolve(name),
            QUOTA_BYTES),
        NodeFacilities.logOnly((level, line) -> {}));
  }
}
