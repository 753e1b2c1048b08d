package io.mycelium.runtime.exec;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The files of one slot that each operation sees, listed before any program can add one. */
final class OperationTrees {
  private final ProgramTree all;
  private final boolean isProtected;

  /** The digest of all files at the load; null unless they can change and are copied as a whole. */
  private final @Nullable Digest loaded;

  private final Map<OperationSpec.Sources, ProgramTree> parts = new ConcurrentHashMap<>();
  private final Set<OperationSpec> checked = ConcurrentHashMap.newKeySet();

  OperationTrees(Path files, Program program, boolean isProtected) throws IOException {
    List<OperationSpec> specs =
        program.operations().keySet().stream()
            .map(program::specOf)
            .filter(spec -> spec.scratch() || spec.sources() != null)
            .toList();
    this.isProtected = isProtected;
    this.all =
        specs.isEmpty()
            ? new ProgramTree(Map.of(), Set.of(), Map.of())
            : ProgramTree.unpackedIn(files);
    this.loaded =
        !isProtected && specs.stream().anyMatch(spec -> spec.sources() == null)
            ? all.digest()
            : null;
  }

  /** Whether every attempt since the load has had a sandbox, so that none can change the files. */
  boolean isProtected() {
    return isProtected;
  }

  ProgramTree of(OperationSpec spec) {
    OperationSpec.Sources sources = spec.sources();
    return sources == null ? all : parts.computeIfAbsent(sources, _ -> all.only(sources.paths()));
  }

  /** Refuses a new working folder that differs from the digest under which results are reused. */
  void check(OperationSpec spec, Path folder) throws AttemptException, IOException {
    OperationSpec.Sources sources = spec.sources();
    Digest expected = sources == null ? loaded : sources.digest();
    if (expected == null || (isProtected && checked.contains(spec))) {
      return;
    }
    if (!ProgramTree.unpackedIn(folder).digest().equals(expected)) {
      throw AttemptException.notStarted(
          "its sources differ from their digest in the release: if a program without a sandbox has changed them, restart the node; after an edit during 'mycelium publish', publish again");
    }
    checked.add(spec);
  }
}
