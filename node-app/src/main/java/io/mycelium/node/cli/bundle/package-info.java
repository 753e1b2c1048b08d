/** The commands that create, inspect and verify bundle files. */
@NullMarked
package io.mycelium.node.cli.bundle;

import org.jspecify.annotations.NullMarked;
