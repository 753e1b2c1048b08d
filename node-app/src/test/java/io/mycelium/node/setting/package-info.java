@NullMarked
package io.mycelium.node.setting;

import org.jspecify.annotations.NullMarked;
