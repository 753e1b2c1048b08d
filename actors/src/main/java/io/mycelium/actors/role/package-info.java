/**
 * A node's side of promotion. {@link io.mycelium.actors.role.RoleReporter} reports the node's
 * vitals to {@code FleetSupervisor}, verifies each change of the witnesses, and signs a handover if
 * the node is a witness.
 */
@NullMarked
package io.mycelium.actors.role;

import org.jspecify.annotations.NullMarked;
