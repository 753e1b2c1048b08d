/** Counts the users of a slot without locks, and revokes their use. */
@NullMarked
package io.mycelium.runtime.lease;

import org.jspecify.annotations.NullMarked;
