/** The settings of a node: one record for each concern, read from HOCON and checked at start. */
@NullMarked
package io.mycelium.machine.settings;

import org.jspecify.annotations.NullMarked;
