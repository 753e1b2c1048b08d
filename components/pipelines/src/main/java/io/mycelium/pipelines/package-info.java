/**
 * The runner of pipelines.
 *
 * <p>{@code PipelineReader} turns the YAML into a {@code Pipeline}, whose steps are sorted so that
 * each follows its sources. {@code Runner} resolves all steps, and then repeats one round: it gives
 * each {@code StepRun} the outputs that have arrived, starts its items, and waits for an end.
 *
 * <p>The runner keeps no state of its own. The node names each task after its work ({@link
 * io.mycelium.api.Steps}), so a later attempt finds the tasks of an earlier one by the same calls.
 */
@NullMarked
package io.mycelium.pipelines;

import org.jspecify.annotations.NullMarked;
