/** The commands that create, inspect and verify bundle files. */
@NullMarked
package io.mycelium.cli.bundle;

import org.jspecify.annotations.NullMarked;
