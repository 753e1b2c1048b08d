/** Writes a fleet into one file and restores a fleet directory from it. */
@NullMarked
package io.mycelium.machine.backup;

import org.jspecify.annotations.NullMarked;
