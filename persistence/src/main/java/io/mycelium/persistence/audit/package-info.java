/** Verifies the hash chains of the event log, and replays it to the state at any past time. */
@NullMarked
package io.mycelium.persistence.audit;

import org.jspecify.annotations.NullMarked;
