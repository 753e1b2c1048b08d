/**
 * The tier {@code layer}: runs components inside the JVM of a node.
 *
 * <p>{@code ComponentRuntime} puts the jars of one verified bundle into a module layer of their own
 * over {@code io.mycelium.api}, or on a class path of their own, creates the component and starts
 * it. {@code LoadedComponent} runs its tasks and unloads it: cancel tasks, {@code stop}, release
 * its resources, drop the layer, and wait for a phantom reference to show that the class loader was
 * collected.
 *
 * <p>{@code SlotCode} abstracts over the kind of code: a module layer here, a WebAssembly module in
 * the package {@code wasm}.
 */
@NullMarked
package io.mycelium.runtime.layer;

import org.jspecify.annotations.NullMarked;
