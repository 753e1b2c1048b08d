/** The commands, tables and residents that the released components declare. */
@NullMarked
package io.mycelium.actors.extension;

import org.jspecify.annotations.NullMarked;
