@NullMarked
package io.mycelium.node.capability;

import org.jspecify.annotations.NullMarked;
