/**
 * Erases tasks, jobs and schedules. {@code Targets} finds the tasks and keys of a request, by
 * events and by the names of keys, so that work whose events are gone is erased too. {@code
 * TaskEraser} records the request and destroys the keys, and {@code FileEraser} records which files
 * go.
 *
 * <p>Each node deletes its copies when it is told, or when {@code ErasureFollower} finds the entry
 * in the log. It answers with the digests of logs and standard outputs that it may have stored
 * before an event named them, and those get a further entry.
 *
 * <p>INVARIANT: a record goes only after all that it alone leads to, so a repeated request finishes
 * an interrupted one.
 */
@NullMarked
package io.mycelium.node.erasure;

import org.jspecify.annotations.NullMarked;
