package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.util.Optional;

/** Decides which nodes may download which bundle. Must be quick. */
@FunctionalInterface
public interface BundleAccess {
  /** Allows every node every bundle. */
  BundleAccess ALL = (root, asker) -> Optional.empty();

  /** Why a node may not have a bundle, in words for its operator; nothing if it may. */
  Optional<String> refusal(Digest root, NodeId asker);
}
