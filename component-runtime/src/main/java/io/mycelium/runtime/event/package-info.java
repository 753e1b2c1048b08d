/** The types with which pure rules declare their events and states. */
@NullMarked
package io.mycelium.runtime.event;

import org.jspecify.annotations.NullMarked;
