package io.mycelium.distribution;

import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells users that a node has failed for lack of disk space, without its classes and paths. */
public final class FullDisk {
  /** The operating system's words, which Java gives only as text. */
  private static final Pattern WORDS =
      Pattern.compile("No space left on device|Disk quota exceeded");

  private static final int MAX_CAUSES = 10;

  private FullDisk() {}

  /** The cause and its remedy; empty if the failure has another cause. */
  public static Optional<String> explain(@Nullable Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(IOException.class::isInstance)
        .flatMap(cause -> WORDS.matcher(String.valueOf(cause.getMessage())).results())
        .findFirst()
        .map(words -> "the node's disk is full (%s); free space on it".formatted(words.group()));
  }

  /** The same, or else the failure as it is. */
  public static String orText(@Nullable Throwable failure) {
    return explain(failure).orElseGet(() -> String.valueOf(failure));
  }
}
