/** Decides which files of a folder are sent to the fleet: ignore files, and likely secrets. */
@NullMarked
package io.mycelium.distribution.ignore;

import org.jspecify.annotations.NullMarked;
