/** A component that does nothing, to measure the overhead of a task. */
@NullMarked
package io.mycelium.empty;

import org.jspecify.annotations.NullMarked;
