/** The commands that start, stop, inspect and back up a fleet and its nodes. */
@NullMarked
package io.mycelium.node.cli.fleet;

import org.jspecify.annotations.NullMarked;
