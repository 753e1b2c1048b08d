/**
 * Programs that outlive their node's JVM.
 *
 * <p>The {@code Supervisor} is a shell outside the sandbox, which dies with it. It records the exit
 * status. Its watcher, {@code watch.sh}, copies the output to files, and pauses the program while
 * the JVM that owns the attempt has no lease. All that they share with JVMs is in the {@code
 * SupervisedFolder}, whose format is in {@code docs/reference/attempt-folder.md}. A later JVM
 * adopts the attempt by naming itself as the owner, and continues the log with a {@code LogSpool}.
 */
@NullMarked
package io.mycelium.runtime.supervisor;

import org.jspecify.annotations.NullMarked;
