package io.mycelium.node.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.SharedContent;
import io.mycelium.fleet.operator.OperatorWords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Offers the bundles in this machine's source folder on the data plane, because other machines
 * can't read the folder.
 *
 * @param enabled false on a fleet of one machine, whose nodes all read the folder
 * @param layouts the layout of a content, if the release log has it
 */
record SharedSource(
    Path folder, boolean enabled, Function<Digest, Optional<ContentLayout>> layouts) {
  /** How often the folder is listed. */
  static final Duration EVERY = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(SharedSource.class);
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{64})\\.bundle");

  /** The bundles in the folder. Blocks. */
  Set<Digest> roots() {
    if (!enabled) {
      return Set.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> NAME.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .map(name -> Digest.ofHex(name.group(1)))
          .collect(Collectors.toUnmodifiableSet());
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("{} can't be listed", folder, e);
      return Set.of();
    }
  }

  /** Whether the folder has a bundle now, also one that is newer than the last listing. */
  boolean has(Digest root) {
    return enabled && Files.exists(fileOf(root));
  }

  private Path fileOf(Digest root) {
    return folder.resolve(root.hex() + ".bundle");
  }

  /** Opens a bundle for a peer. Blocks. */
  Optional<SharedContent> share(Digest root) {
    Path file = fileOf(root);
    Optional<ContentLayout> layout = has(root) ? layouts.apply(root) : Optional.empty();
    try {
      return layout.isEmpty()
          ? Optional.empty()
          : Optional.of(SharedContent.ofBundleFile(file, layout.get()));
    } catch (IOException e) {
      LOG.warn("{} can't be given to other machines: {}", file, OperatorWords.reason(e));
      return Optional.empty();
    }
  }
}
