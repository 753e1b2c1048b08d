/**
 * The warden: the small process that manages a fleet on one machine. It serves the journal, and
 * starts, monitors and restarts the node JVMs.
 *
 * <p>Nodes outlive their warden. The warden records itself and its nodes in the state file of the
 * fleet directory. A node locks its own directory, reads the warden's address from the state file,
 * and keeps a loopback connection open for commands and reports, as lines of JSON. Both sides
 * authenticate: the node presents the secret from the state file, and the warden signs the node's
 * nonce. If the connection breaks, the node keeps running and reconnects until a new warden
 * answers.
 *
 * <p>A new warden adopts the running processes that the state file lists, matched by process id and
 * start time, and any node that connects. A node that the warden does not know can't be started
 * twice, because it holds the lock of its directory. The warden sends a signed death notice to the
 * other nodes only after the process has exited.
 */
@NullMarked
package io.mycelium.machine.warden;

import org.jspecify.annotations.NullMarked;
