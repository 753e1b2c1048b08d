/** A member's checkpoints, and the audits that it answers. */
@NullMarked
package io.mycelium.node.proof;

import org.jspecify.annotations.NullMarked;
