package io.mycelium.actors.schedule;

import io.mycelium.actors.event.Entities;
import io.mycelium.actors.job.Launch;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * The ports of schedules to their node.
 *
 * @param launcher submits a run of a schedule unless it exists, and tells its status
 * @param clock stamps events, and never goes back
 * @param wallClock decides which runs are due
 * @param restored when the journal was last restored from a backup; the epoch for never
 * @param held whether schedules wait, because the journal was restored
 */
public record SchedulePorts(
    Entities entities,
    BiFunction<ScheduleState, String, CompletableFuture<Launch>> launcher,
    InstantSource clock,
    InstantSource wallClock,
    Instant restored,
    BooleanSupplier held) {}
