/** The interface that the parts of the component share. */
@NullMarked
package io.mycelium.consensus.part;

import org.jspecify.annotations.NullMarked;
