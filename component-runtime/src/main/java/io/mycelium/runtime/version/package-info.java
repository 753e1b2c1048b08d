/**
 * The rules that choose a component's version and explain the choice.
 *
 * <p>{@link io.mycelium.runtime.version.ComponentVersionRegistry} presents the release log as
 * versions. {@link io.mycelium.runtime.version.DependencyResolver} selects a component with its
 * dependencies, or explains why it can't. {@link io.mycelium.runtime.version.CompatibilityMatrix}
 * records which versions were seen to work. All are functions of their input and never block.
 */
@NullMarked
package io.mycelium.runtime.version;

import org.jspecify.annotations.NullMarked;
