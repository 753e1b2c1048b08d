/** Tests of the witness sets. */
@NullMarked
package io.mycelium.actors.witness;

import org.jspecify.annotations.NullMarked;
