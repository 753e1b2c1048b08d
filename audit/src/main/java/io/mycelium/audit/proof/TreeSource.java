package io.mycelium.audit.proof;

import java.util.List;
import java.util.Optional;

/** Another member, which reads the feed so that this one need not. */
@FunctionalInterface
public interface TreeSource {
  /** Nobody: the member reads the feed itself. */
  TreeSource NONE = _ -> Optional.empty();

  /**
   * The recent steps that end with at least so many leaves, the oldest first. No value unless the
   * other member has lately signed the feed up to its end. Blocks.
   */
  Optional<List<TreeStep>> stepsFrom(long leaves);
}
