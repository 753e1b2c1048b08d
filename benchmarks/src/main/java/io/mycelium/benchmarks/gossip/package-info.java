/** Simulates the gossip of node cards in virtual time, with the real codecs and pacing. */
@NullMarked
package io.mycelium.benchmarks.gossip;

import org.jspecify.annotations.NullMarked;
