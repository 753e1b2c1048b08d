/** The commands under {@code journal}. */
@NullMarked
package io.mycelium.cli.journal;

import org.jspecify.annotations.NullMarked;
