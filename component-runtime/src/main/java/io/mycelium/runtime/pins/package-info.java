/**
 * The pin lint: finds calls that keep a component in memory after unload or affect the whole JVM.
 *
 * <p>{@link io.mycelium.runtime.pins.PinRule} lists the calls, each with a reason and a remedy.
 * {@link io.mycelium.runtime.pins.PinLint} finds them in the class files of jars. {@link
 * io.mycelium.runtime.pins.AcceptedPins} removes the findings that the author has accepted with a
 * reason, and {@link io.mycelium.runtime.pins.PinReport} is the result stored in the bundle. All
 * are plain functions of files and do not depend on Maven.
 *
 * <p>A finding shows that the code contains a call, not that the call is executed. Only a node or
 * the test harness can prove that a component unloads.
 */
@NullMarked
package io.mycelium.runtime.pins;

import org.jspecify.annotations.NullMarked;
