/** Admits single tasks, reads them from the journal and lists them. */
@NullMarked
package io.mycelium.node.api.task;

import org.jspecify.annotations.NullMarked;
