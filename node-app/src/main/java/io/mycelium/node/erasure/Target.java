package io.mycelium.node.erasure;

import io.mycelium.actors.instance.TaskFile;
import io.mycelium.api.TaskId;
import java.util.List;
import java.util.Set;

/**
 * All that one request erases.
 *
 * @param id stands for the request in the log of erasures
 * @param tasks with the steps that they have used; an id need not exist
 * @param files the input files of its plans, or lists of them, which no task may have had
 * @param links the names of the records that lead to those steps
 * @param destroyPlans destroys the keys of its plans or items
 * @param notes sentences on content that stays
 */
record Target(
    TaskId id,
    List<TaskId> tasks,
    Set<TaskFile> files,
    List<String> links,
    Runnable destroyPlans,
    List<String> notes) {}
