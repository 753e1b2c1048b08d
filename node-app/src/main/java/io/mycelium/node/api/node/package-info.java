/** Shows nodes and their instances, and changes their roles, memory and drains. */
@NullMarked
package io.mycelium.node.api.node;

import org.jspecify.annotations.NullMarked;
