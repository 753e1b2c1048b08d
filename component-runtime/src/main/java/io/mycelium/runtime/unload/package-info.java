/**
 * Completes an unload: removes what a component left in JVM-wide state, waits until its class
 * loader is collected, and names a suspect if it is not.
 */
@NullMarked
package io.mycelium.runtime.unload;

import org.jspecify.annotations.NullMarked;
