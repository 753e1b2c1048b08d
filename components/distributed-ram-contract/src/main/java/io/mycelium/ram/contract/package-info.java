/** Replication of memory regions between nodes; start at {@link DistributedRam}. */
@NullMarked
package io.mycelium.ram.contract;

import org.jspecify.annotations.NullMarked;
