/**
 * Answers questions about the past from the event log alone.
 *
 * <p>{@link io.mycelium.audit.replay.JournalAudit} reads through the {@code JournalReader} port, so
 * it gives the same answers on a node and over an exported file. States come from the entities' own
 * folds, and each hash chain is checked while it is folded. No class keeps events in memory: lists
 * that grow with the log have a limit, and the answer's notes say when it was reached.
 *
 * <p>A {@code Lineage} also reads stored lists of files, which only a node has. Without them it
 * goes on by the records of runs and jobs.
 *
 * <p>On a node, the list of tasks and the instances are replayed from a saved {@code ReplayPoint}.
 */
@NullMarked
package io.mycelium.audit.replay;

import org.jspecify.annotations.NullMarked;
