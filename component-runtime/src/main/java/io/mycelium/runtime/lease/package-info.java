/** Lock-free reference counting for slots, with handles that can be revoked. */
@NullMarked
package io.mycelium.runtime.lease;

import org.jspecify.annotations.NullMarked;
