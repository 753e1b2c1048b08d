/** The service that {@code advanced-consensus} offers to other components. */
@NullMarked
package io.mycelium.consensus.api;

import org.jspecify.annotations.NullMarked;
