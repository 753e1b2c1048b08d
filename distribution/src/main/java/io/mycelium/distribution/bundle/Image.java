package io.mycelium.distribution.bundle;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.Digest;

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

  /** The most entries of all layers. */
  public static final int MAX_PATHS = 500_000;

  /** The most bytes of the files of all layers. */
  public static final long MAX_BYTES = 32L << 30;

  /** Refuses a source that is not one short line. */
  public Image {
    Names.checkLine("source of an image", source);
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
