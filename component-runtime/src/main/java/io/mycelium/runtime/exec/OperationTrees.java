package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.OperationSpec;
import io.mycelium.distribution.bundle.ProgramTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The files of one slot that each operation sees, listed and checked at their first use. */
final class OperationTrees {
  private final Path files;
  private final Map<Optional<OperationSpec.Sources>, ProgramTree> known = new ConcurrentHashMap<>();

  OperationTrees(Path files) {
    this.files = files;
  }

  /** Refuses sources that differ from their digest, under which their results would be reused. */
  ProgramTree of(OperationSpec spec) throws AttemptException, IOException {
    OperationSpec.Sources sources = spec.sources();
    ProgramTree tree = known.get(Optional.ofNullable(sources));
    if (tree != null) {
      return tree;
    }
    tree = ProgramTree.unpackedIn(files);
    if (sources != null) {
      tree = tree.only(sources.paths());
      if (!tree.digest().equals(sources.digest())) {
        throw AttemptException.notStarted(
            "its sources differ from their digest in the release, as after an edit during 'mycelium publish': publish again");
      }
    }
    known.put(Optional.ofNullable(sources), tree);
    return tree;
  }
}
