/**
 * Monitoring, configuration, overlay networks and updates of a fleet.
 *
 * <p>{@link io.mycelium.services.network.MonitoringManagerService} samples its node, keeps a short
 * history in the data directory, compares each sample with the thresholds of the fleet, and shares
 * the latest one through the key-value store, so that every node can answer for all.
 *
 * <p>{@link io.mycelium.services.network.ConfigurationManagerService} keeps the fleet's
 * configuration as numbered revisions in the same store; compare-and-set makes one writer win, and
 * a watch brings each revision to every node.
 *
 * <p>{@link io.mycelium.services.network.NetworkManagerService} stores the declarations of
 * overlays. On each node an {@code OverlayAgent} takes an address, publishes its public key, and
 * brings the machine in line with the steps that {@code NodePlan} decides on.
 *
 * <p>{@link io.mycelium.services.network.UpdateManagerService} orders the held updates by their
 * dependencies, and starts a rollout of the core for each, with the fleet's zones as its waves.
 */
@NullMarked
package io.mycelium.services.network;

import org.jspecify.annotations.NullMarked;
