package io.mycelium.cli.image;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Image;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A container image or a conda environment whose digest is fixed. */
public interface ImageSource {
  /** Its origin and digest. */
  Image image();

  /** The files or folders that it is made from, which stay out of the program's bundle. */
  List<Path> local() throws IOException;

  /** The variables that it sets for its programs. */
  default Map<String, String> env() {
    return Map.of();
  }

  /** The variables that a program gets from the activation of these layers. */
  default Map<String, String> activate(
      List<Layer> layers, Consumer<String> status, Consumer<String> notes) throws IOException {
    return Map.of();
  }

  /** Fetches or builds its layers, lowest first, with an empty folder for their files. */
  List<Layer> layers(Path work, Consumer<String> status, Consumer<String> notes) throws IOException;

  /**
   * A tar archive, plain or compressed.
   *
   * @param content the digest that the plain archive must have; null for any
   */
  record Layer(Path file, @Nullable Digest content) {}
}
