/** The component {@code advanced-consensus}, which passes each operation to one of its parts. */
@NullMarked
package io.mycelium.consensus;

import org.jspecify.annotations.NullMarked;
