package io.mycelium.pipelines;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tells the names that a glob misses only by their depth, a leading dot or the case of their
 * extension from those that it is written to reject. Pure.
 */
record NearMisses(Glob glob) {
  /** Hidden files and folders that tools leave beside data. */
  private static final Pattern OF_TOOLS =
      Pattern.compile(
          "(^|/)\\.(_|~lock|DS_Store|git|hg/|svn/|dvc|keep$|snakemake|ipynb_checkpoints|[^/]*\\.(swp|crc)$)");

  /** Whether the glob nearly matches a file. */
  boolean hasFile(String name) {
    int dot = name.lastIndexOf('.');
    String lower =
        dot > name.lastIndexOf('/')
            ? name.substring(0, dot) + name.substring(dot).toLowerCase(Locale.ROOT)
            : name;
    return !OF_TOOLS.matcher(name).find()
        && Stream.of(name, lower)
            .distinct()
            .map(this::visibleParts)
            .flatMap(parts -> glob.ofFolders() ? Stream.of(parts) : suffixes(parts))
            .anyMatch(parts -> glob.match(joined(parts), "").isPresent());
  }

  /** Whether the glob would match or nearly match, if an item had one of these files. */
  boolean hasItem(String item, List<String> files) {
    List<String> parts = visibleParts(item);
    List<String> deeper = Stream.concat(Stream.of("folder"), parts.stream()).toList();
    Stream<List<String>> prefixes =
        IntStream.range(1, parts.size()).mapToObj(end -> parts.subList(0, end));
    Stream<String> similar =
        parts.isEmpty()
            ? Stream.empty()
            : Stream.concat(suffixes(deeper), prefixes).map(this::joined);
    return Stream.concat(Stream.of(item), similar)
        .anyMatch(
            name ->
                files.stream().anyMatch(file -> glob.match(name + "/" + file, name).isPresent()));
  }

  /** The parts of a name below the glob's base, without leading dots; none for a literal glob. */
  private List<String> visibleParts(String name) {
    return name.startsWith(glob.base()) && glob.text().contains("*")
        ? Stream.of(name.substring(glob.base().length()).split("/", -1))
            .map(part -> part.startsWith(".") ? part.substring(1) : part)
            .toList()
        : List.of();
  }

  private static Stream<List<String>> suffixes(List<String> parts) {
    return IntStream.range(0, parts.size()).mapToObj(from -> parts.subList(from, parts.size()));
  }

  private String joined(List<String> parts) {
    return glob.base() + String.join("/", parts);
  }
}
