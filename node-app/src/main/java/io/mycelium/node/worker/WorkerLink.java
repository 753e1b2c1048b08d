package io.mycelium.node.worker;

import io.mycelium.distribution.peer.Transport;

/**
 * A worker's connections to the members.
 *
 * @param transport connects to the members' data planes
 */
record WorkerLink(KnownMembers members, Uplink uplink, LinkCalls calls, Transport transport) {}
