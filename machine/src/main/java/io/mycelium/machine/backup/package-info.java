/**
 * Writes a fleet into one file and restores a fleet directory from it.
 *
 * <p>A {@code BackupPlan} has the warden start a command at its times. That command holds the
 * {@code BackupSchedule}, and takes a {@code ScheduledBackup} into the machine's {@code
 * BackupFolder}. Such a backup only lists the files that never change; their content lies once in
 * the {@code SharedFolder} beside it. {@code BackupRuns} records the outcome, and ties the folder
 * to one fleet directory.
 */
@NullMarked
package io.mycelium.machine.backup;

import org.jspecify.annotations.NullMarked;
