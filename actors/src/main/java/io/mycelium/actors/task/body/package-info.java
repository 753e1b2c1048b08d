/** What a task is asked to do, and the ids that follow from it. */
@NullMarked
package io.mycelium.actors.task.body;

import org.jspecify.annotations.NullMarked;
