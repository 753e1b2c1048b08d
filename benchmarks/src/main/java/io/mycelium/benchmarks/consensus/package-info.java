/** Measures Raft and BFT groups, streams and the policy engine. */
@NullMarked
package io.mycelium.benchmarks.consensus;

import org.jspecify.annotations.NullMarked;
