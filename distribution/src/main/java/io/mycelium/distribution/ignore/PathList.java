package io.mycelium.distribution.ignore;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Lists paths in a message. */
public final class PathList {
  private static final int MAX_NAMED = 8;

  private PathList() {}

  /** Names some of the paths, the least nested first. */
  public static String of(List<String> paths) {
    String named =
        paths.stream()
            .sorted(Comparator.comparingInt(path -> path.split("/(?! \\()", -1).length))
            .limit(MAX_NAMED)
            .collect(Collectors.joining(", "));
    int more = paths.size() - MAX_NAMED;
    return more > 0 ? "%s and %d more".formatted(named, more) : named;
  }
}
