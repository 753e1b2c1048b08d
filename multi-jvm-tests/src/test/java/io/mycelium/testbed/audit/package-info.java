/** Tests of the event log: proofs, sealing and erasure. */
@NullMarked
package io.mycelium.testbed.audit;

import org.jspecify.annotations.NullMarked;
