/**
 * Tests that the journal takes writes, and measures the times in which it took none.
 *
 * <p>The members overwrite one shared record with the time, which adds no event. A gap between two
 * such writes is an outage of the journal or of all members. It stays in the record until the
 * webhooks have a notice of it.
 */
@NullMarked
package io.mycelium.node.outage;

import org.jspecify.annotations.NullMarked;
