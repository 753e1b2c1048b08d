/**
 * The tier {@code wasm}: runs WebAssembly components in a sandbox inside the node's JVM.
 *
 * <p>{@link io.mycelium.runtime.wasm.WasmTier} reads the bundle's single module, refuses it if it
 * exceeds a limit or has an import that is not granted, and compiles it to classes in a separate
 * class loader. Each attempt gets its own instance and memory, so no state carries over to the next
 * attempt. Threads, context and unload verification are the same as in the tier {@code layer}.
 *
 * <p>INVARIANT: the module reaches the node through {@link io.mycelium.runtime.wasm.HostFunctions}
 * alone, and every address and length that it passes is checked there. {@code
 * docs/reference/wasm-abi.md} is the specification.
 */
@NullMarked
package io.mycelium.runtime.wasm;

import org.jspecify.annotations.NullMarked;
