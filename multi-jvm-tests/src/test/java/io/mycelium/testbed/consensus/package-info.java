/** Tests of Raft and BFT groups. */
@NullMarked
package io.mycelium.testbed.consensus;

import org.jspecify.annotations.NullMarked;
