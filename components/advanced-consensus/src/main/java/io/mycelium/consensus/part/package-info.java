/** What the parts of the component have in common. */
@NullMarked
package io.mycelium.consensus.part;

import org.jspecify.annotations.NullMarked;
