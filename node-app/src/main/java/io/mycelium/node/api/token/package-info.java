/** Changes the tokens of the fleet. */
@NullMarked
package io.mycelium.node.api.token;

import org.jspecify.annotations.NullMarked;
