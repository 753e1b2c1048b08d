/** The commands that add and remove residents. */
@NullMarked
package io.mycelium.cli.resident;

import org.jspecify.annotations.NullMarked;
