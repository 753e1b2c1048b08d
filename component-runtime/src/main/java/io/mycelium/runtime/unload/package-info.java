/**
 * Completes an unload: removes a component's leftovers from JVM-wide state, waits until its class
 * loader is collected, and reports a likely cause if the loader leaks.
 */
@NullMarked
package io.mycelium.runtime.unload;

import org.jspecify.annotations.NullMarked;
