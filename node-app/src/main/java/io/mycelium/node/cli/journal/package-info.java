/** The commands under {@code journal}. */
@NullMarked
package io.mycelium.node.cli.journal;

import org.jspecify.annotations.NullMarked;
