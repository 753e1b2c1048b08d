/**
 * A fleet of several machines: admission, the roster, and forming the cluster.
 *
 * <p>Machines share three kinds of records in the journal's store: join tokens ({@code
 * JoinTokens}), names and URLs of nodes ({@code Roster}), and the members of the one cluster
 * ({@code ClusterRecord}).
 *
 * <p>{@code JoinClient} sends the same signed request twice, over TLS pinned to the authority in
 * the token. The first time {@code Admission} checks everything and changes nothing. The second
 * time it uses the token, reserves the name and issues the certificate; that step can be repeated
 * with the same key.
 *
 * <p>A machine first asks without an address or ports. If it, its token or the embedded journal
 * demands a worker, that is the check. Otherwise the fleet asks for ports, as every version does,
 * and the machine repeats the check as a member.
 */
@NullMarked
package io.mycelium.machine.join;

import org.jspecify.annotations.NullMarked;
