package io.mycelium.benchmarks.component;

import io.mycelium.runtime.LoadRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** A way to misbehave, as an operation of {@link MisbehavingComponent} and as a Wasm module. */
enum Misbehaviour {
  /** In Wasm: {@code loop br 0 end}. */
  BUSY_LOOP(MisbehavingComponent.BUSY_LOOP, "0340 0c00 0b"),
  /** In Wasm: grows the memory page by page until that is refused, then returns. */
  ALLOCATION(MisbehavingComponent.ALLOCATION, "0340 4101 4000 417f 47 0d00 0b"),
  /** In Wasm: calls {@code log(1, 0, 1)} in an endless loop. */
  LOG_FLOOD(MisbehavingComponent.LOG_FLOOD, "0340 4101 4100 4101 1000 0c00 0b");

  final String operation;
  private final String instructions;

  Misbehaviour(String operation, String instructions) {
    this.operation = operation;
    this.instructions = instructions.replace(" ", "");
  }

  /** The request with its code replaced by a jar, which is written into the folder. */
  LoadRequest inJava(LoadRequest request, Path folder) throws IOException {
    Class<?> main = MisbehavingComponent.class;
    String entry = main.getName().replace('.', '/') + ".class";
    Path jar = folder.resolve("misbehaving.jar");
    try (InputStream in = Objects.requireNonNull(main.getResourceAsStream("/" + entry));
        JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry(entry));
      in.transferTo(out);
    }
    return withCode(request, main.getName(), jar);
  }

  /** The request with its code replaced by a Wasm module, which is written into the folder. */
  LoadRequest inWasm(LoadRequest request, Path folder) throws IOException {
    int bodyBytes = instructions.length() / 2 + 4;
    String hex =
        """
        0061736d 01000000 # header
        01 14 03 60037f7f7f00 60017f017f 60047f7f7f7f017e # types
        02 10 01 086d7963656c69756d 036c6f67 0000 # import mycelium.log
        03 03 02 01 02 # functions
        05 03 01 0001 # one page of memory
        07 2a 03 066d656d6f7279 0200 # export memory,
          0e6d7963656c69756d5f616c6c6f63 0001 # mycelium_alloc
          0c6d7963656c69756d5f72756e 0002 # and mycelium_run
        0a %02x 02 05 00 418008 0b # code: mycelium_alloc returns 1024,
          %02x 00 %s 4200 0b # mycelium_run misbehaves and returns no bytes
        """
            .formatted(bodyBytes + 8, bodyBytes, instructions)
            .replaceAll("#.*|\\s", "");
    Path module = Files.write(folder.resolve("misbehaving.wasm"), HexFormat.of().parseHex(hex));
    return withCode(request, "mycelium_run", module);
  }

  private static LoadRequest withCode(LoadRequest request, String main, Path code) {
    return new LoadRequest(
        request.component(),
        request.version(),
        request.generation(),
        request.node(),
        main,
        List.of(code),
        request.storage(),
        request.facilities());
  }
}
