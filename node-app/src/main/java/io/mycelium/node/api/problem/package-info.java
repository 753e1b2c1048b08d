/** Finds the problems whose facts are in entities and in the journal. */
@NullMarked
package io.mycelium.node.api.problem;

import org.jspecify.annotations.NullMarked;
