/**
 * Support for third-party libraries that expect JVM-wide facilities.
 *
 * <p>SLF4J, {@code System.Logger} and the JDK's logging write to the log of the current task, or to
 * the component's log on a thread that belongs to no task. JDBC drivers are registered before the
 * component starts. The code runs wherever a slot does: in a node, in the process of a slot, and in
 * the authors' harness.
 */
@NullMarked
package io.mycelium.runtime.library;

import org.jspecify.annotations.NullMarked;
