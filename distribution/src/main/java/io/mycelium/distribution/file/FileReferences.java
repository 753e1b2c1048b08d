package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The uses of stored files, on which every decision about a file rests.
 *
 * @param index all events up to this index of the journal are considered, and maybe later ones
 * @param strongest for each file, the first of the references with its strongest reason
 */
public record FileReferences(long index, Map<Digest, FileReference> strongest) {

  /** Keeps one reference for each file, so that memory does not grow with a file's users. */
  public static FileReferences of(long index, Stream<FileReference> all) {
    Map<Digest, FileReference> strongest = new LinkedHashMap<>();
    all.forEachOrdered(each -> strongest.merge(each.digest(), each, FileReferences::stronger));
    return new FileReferences(index, Collections.unmodifiableMap(strongest));
  }

  private static FileReference stronger(FileReference first, FileReference second) {
    return second.reason().compareTo(first.reason()) < 0 ? second : first;
  }

  /** The strongest reference to a file. */
  public Optional<FileReference> to(Digest file) {
    return Optional.ofNullable(strongest.get(file));
  }

  /** The files whose strongest reason is one of the wanted. */
  public Set<Digest> files(Predicate<FileReference.Reason> wanted) {
    return strongest.values().stream()
        .filter(reference -> wanted.test(reference.reason()))
        .map(FileReference::digest)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
