/**
 * Health checks, for all tiers. An attempt of an operation that declares one gets a port, and is
 * checked on its own node. It becomes healthy at most once: an attempt that then fails its checks
 * is ended, and its owner starts another.
 */
@NullMarked
package io.mycelium.runtime.health;

import org.jspecify.annotations.NullMarked;
