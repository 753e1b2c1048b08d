/**
 * The component {@code vm-manager}.
 *
 * <p>A machine is one task. Its {@link MachineRecord} in the key-value store names the one QEMU
 * process that may run, and every change of that owner is a conditional write. {@link
 * VmLifecycleManager} runs the task's attempts: it boots the machine, resumes it from a replica, or
 * moves the task to where the machine is.
 *
 * <p>A {@link HostedMachine} belongs to the slot and not to an attempt, so the guest keeps running
 * between two attempts. Its control thread serves {@link Requests} and keeps the {@link
 * ReplicaSet}. Its {@link Checkpointer} takes epochs on another thread that never waits for the
 * store. Each replica is a {@link ReplicaTask} on another node.
 *
 * <p>A migration passes the phases of {@link MachineRecord.Phase}. The source keeps its paused
 * guest until the target has claimed the record, or until it has withdrawn the offer itself.
 */
@NullMarked
package io.mycelium.vm;

import org.jspecify.annotations.NullMarked;
