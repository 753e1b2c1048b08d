package io.mycelium.distribution.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the release of an image was made from. Its entries below {@value #LAYERS} are gzipped tar
 * archives, and its one dependency is the program that unpacks them.
 *
 * @param source the reference or the lock file, as the author wrote it
 * @param digest that of the image's index or manifest, or of the packages in the lock file
 * @param conda whether it is mounted at {@value #CONDA_PREFIX}, and not as the root
 */
public record Image(String source, Digest digest, boolean conda) {
  /** The folder of the layers in the bundle. */
  public static final String LAYERS = "layer/";

  /** Where a program finds its conda environment. */
  public static final String CONDA_PREFIX = "/opt/env";

  /**
   * The file in the tree with the image's {@code ENV}, each as {@code NAME=VALUE} and a NUL. Values
   * may be secret, so no manifest has them. The sandbox mounts its own folder over this one.
   */
  public static final String ENV_FILE = "mycelium/env";

  private static final int MAX_ENV_BYTES = 4 << 20;

  /** The most entries of all layers. */
  public static final int MAX_PATHS = 500_000;

  /** The most bytes of the files of all layers. */
  public static final long MAX_BYTES = 32L << 30;

  /** Refuses a source that is not one short line. */
  public Image {
    Names.checkLine("source of an image", source);
  }

  /** Reads {@value #ENV_FILE} of an unpacked tree, in which that file's folder is no link. */
  public static Map<String, String> env(Path tree) throws IOException {
    Map<String, String> env = new TreeMap<>();
    Path file = tree.resolve(ENV_FILE);
    if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) <= MAX_ENV_BYTES) {
      for (String each : TextFile.lenient(Files.readAllBytes(file)).split("\0", -1)) {
        String[] pair = each.split("=", 2);
        if (pair.length == 2) {
          env.put(pair[0], Program.checkVariable(pair[0], pair[1]));
        }
      }
    }
    return env;
  }

  /** The component that holds such images of a program. */
  public ComponentId componentFor(ComponentId program) {
    return new ComponentId(program + (conda ? ".conda" : ".image"));
  }

  @Override
  public String toString() {
    return "the %s %s (sha256:%s)".formatted(conda ? "conda environment" : "image", source, digest);
  }
}
