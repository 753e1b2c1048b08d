package io.mycelium.cli.output;

import io.mycelium.fleet.api.NodeNames;

/** A mixin that knows the names of nodes; {@link OutputOptions} finds it in the same command. */
public interface NameSource {
  /** The names; may read files or ask a node on the first call. */
  NodeNames names();
}
