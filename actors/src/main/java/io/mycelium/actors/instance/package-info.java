/**
 * An instance is one component on one node, with its bundles, slots and leases.
 *
 * <p>{@code ComponentActor} decides and persists, and assumes nothing that was not reported. The
 * node agent, behind {@link io.mycelium.actors.instance.AgentPort}, fetches, verifies, loads and
 * unloads, and reports with evidence. The entity runs on its node while that node is a member;
 * while the node is down, it runs elsewhere and only ends leases and notifies their holders.
 *
 * <p>A task attempt sends {@code Acquire} and receives {@code Preparing} any number of times, then
 * {@code Granted} or {@code Refused}. It sends {@code Renew} while it runs and {@code Release} when
 * it ends, and may repeat each of them. A command with an outdated attempt, incarnation or
 * generation is refused, and the refusal is stored as an event.
 *
 * <p>Items and steps in quick succession get their leases without a write, under one that they
 * share: {@code SharedLeases}.
 *
 * <p>After each recovery the entity asks for an inventory and resends open commands under their
 * original generation. The node agent does not redo finished work.
 */
@NullMarked
package io.mycelium.actors.instance;

import org.jspecify.annotations.NullMarked;
