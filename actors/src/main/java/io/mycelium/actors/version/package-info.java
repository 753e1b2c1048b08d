/**
 * The rules that choose a component's version and explain the choice.
 *
 * <p>{@link io.mycelium.actors.version.ComponentVersionRegistry} presents the release log as
 * versions. {@link io.mycelium.actors.version.DependencyResolver} selects a component with its
 * dependencies, or explains why it can't. {@link io.mycelium.actors.version.CompatibilityMatrix}
 * records which versions were seen to work, from the nodes' signed {@link
 * io.mycelium.actors.version.VersionObservation}s. All are functions of their input and never
 * block.
 */
@NullMarked
package io.mycelium.actors.version;

import org.jspecify.annotations.NullMarked;
