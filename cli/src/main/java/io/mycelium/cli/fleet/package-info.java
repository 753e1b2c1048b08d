/** The commands that start, stop, inspect and back up a fleet and its nodes. */
@NullMarked
package io.mycelium.cli.fleet;

import org.jspecify.annotations.NullMarked;
