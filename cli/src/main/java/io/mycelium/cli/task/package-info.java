/** The commands that submit, follow and cancel tasks. */
@NullMarked
package io.mycelium.cli.task;

import org.jspecify.annotations.NullMarked;
