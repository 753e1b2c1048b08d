@NullMarked
package io.mycelium.node.apply;

import org.jspecify.annotations.NullMarked;
