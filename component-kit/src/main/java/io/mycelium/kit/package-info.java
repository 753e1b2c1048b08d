/**
 * The Maven plugin for component authors. Its one goal, {@code bundle}, takes a module's jar and
 * runtime dependencies, checks them for problems that a node would refuse later, and writes a
 * {@link io.mycelium.distribution.bundle.PreparedBundle} to {@code target/bundle}. Given a
 * publisher's key, it also signs the bundle.
 *
 * <p>{@link io.mycelium.kit.BundleMojo} is the adapter to Maven. {@code ComponentDescription} holds
 * the author's configuration and {@code ComponentJars} the built jars; neither depends on Maven.
 */
@NullMarked
package io.mycelium.kit;

import org.jspecify.annotations.NullMarked;
