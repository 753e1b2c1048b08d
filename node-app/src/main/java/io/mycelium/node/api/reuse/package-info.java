/** Finds or submits the tasks that are named after their work, and records the steps of runs. */
@NullMarked
package io.mycelium.node.api.reuse;

import org.jspecify.annotations.NullMarked;
