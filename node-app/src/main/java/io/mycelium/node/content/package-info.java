/**
 * The keys of erasable jobs and schedules, among the shared records of the journal's store. Their
 * names hold all that an erasure needs to find them, so it needs no event.
 *
 * <p>A page of items is encrypted when it is stored, with a key for each item ({@code
 * PageUploads}). A job, a schedule and each of its runs get their own copy of these keys, and a key
 * for the common input ({@code PlanKeys}). So erasing one never takes the input of another. {@code
 * StepLinks} notes the shared tasks that a run or an item has used.
 */
@NullMarked
package io.mycelium.node.content;

import org.jspecify.annotations.NullMarked;
