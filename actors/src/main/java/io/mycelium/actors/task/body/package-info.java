/** The body of a task, which describes its work, and the ids derived from it. */
@NullMarked
package io.mycelium.actors.task.body;

import org.jspecify.annotations.NullMarked;
