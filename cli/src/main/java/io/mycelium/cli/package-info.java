/**
 * The command line. Each command is one class in the package of its subject; all but those that
 * work on files call the HTTP API of a node. Exit codes: 0 done, 1 refused or failed, 2 wrong
 * usage.
 */
@NullMarked
package io.mycelium.cli;

import org.jspecify.annotations.NullMarked;
