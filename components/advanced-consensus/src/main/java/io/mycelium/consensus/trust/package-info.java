/**
 * Trust scores from evidence. Everything here is a pure function, with results that are the same on
 * every JVM, because the replicas of the BFT group derive their leader order from it.
 */
@NullMarked
package io.mycelium.consensus.trust;

import org.jspecify.annotations.NullMarked;
