/**
 * The tier {@code program}: a slot is a folder of verified files, and each attempt is one child
 * process.
 *
 * <p>{@code ProgramSlot} puts an attempt into the node's {@code ProgramQueue}, which starts it when
 * the count, the memory, {@code DeviceLocks} and its pace allow. {@code ProgramAttempt} then runs
 * on a platform thread. {@code AttemptCommand} builds its command and environment, {@code Sandbox}
 * wraps them in bubblewrap, {@code AttemptOutput} reads both pipes, and {@code AttemptLimits}
 * measures memory, processes and disk space. The outcome is reported only after all processes of
 * the attempt have exited.
 */
@NullMarked
package io.mycelium.runtime.exec;

import org.jspecify.annotations.NullMarked;
