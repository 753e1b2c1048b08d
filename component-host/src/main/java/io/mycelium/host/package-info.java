/**
 * Signed components inside any Java application. Start at {@link io.mycelium.host.ComponentHost}.
 *
 * <p>The host is a shell around the rules, the downloads and the runtime of a node. A request is a
 * component with a version range. All leases of one request share a {@code Use}, which only counts
 * them. Its {@code Binding} holds one lease, in the sense of a node, on the component and on each
 * of its dependencies, and an update replaces the binding. Each component has an {@code Instance},
 * which takes the node's decisions and carries them out.
 *
 * <p>INVARIANT: one monitor, that of {@code Instances}, guards all decisions. Nothing waits for a
 * source, a component or a listener under it.
 */
@NullMarked
package io.mycelium.host;

import org.jspecify.annotations.NullMarked;
