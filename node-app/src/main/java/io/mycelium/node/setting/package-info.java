/** Live settings: the checks of a change, and the values that follow for this node. */
@NullMarked
package io.mycelium.node.setting;

import org.jspecify.annotations.NullMarked;
