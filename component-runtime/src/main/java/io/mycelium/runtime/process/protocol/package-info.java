/**
 * The frames between a node and the process of a slot ({@code ToChild}, {@code ToNode}), sent over
 * a Unix domain socket. A frame holds a type, numbers, texts and bytes; no class, object or
 * exception crosses.
 *
 * <p>{@code docs/reference/process-tier.md} is the specification.
 */
@NullMarked
package io.mycelium.runtime.process.protocol;

import org.jspecify.annotations.NullMarked;
