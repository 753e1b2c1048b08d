/**
 * Schedules: a task or a job for each time of a cron line.
 *
 * <p>A run is stored as due before it is submitted, and is submitted until it is seen to have
 * ended, so none is lost. Its id holds its due time, so none happens twice, whatever the clocks do.
 */
@NullMarked
package io.mycelium.actors.schedule;

import org.jspecify.annotations.NullMarked;
