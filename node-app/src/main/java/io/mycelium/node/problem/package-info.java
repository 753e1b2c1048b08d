/**
 * The list of the fleet's current and imminent failures.
 *
 * <p>Each check reads one kind of facts, and a pure function turns them into problems. Nothing is
 * stored: every member derives the same list from the same facts, and a problem ends when its facts
 * do. A check that can't read its facts makes the list incomplete, and leaves the others working.
 *
 * <p>No text quotes the reason of a task, which may hold a program's output, because problems leave
 * the fleet by webhooks.
 */
@NullMarked
package io.mycelium.node.problem;

import org.jspecify.annotations.NullMarked;
