/**
 * Work on releases that needs no command line: proof files, Maven repositories as targets, and
 * checks before publishing.
 */
@NullMarked
package io.mycelium.cli.statement;

import org.jspecify.annotations.NullMarked;
