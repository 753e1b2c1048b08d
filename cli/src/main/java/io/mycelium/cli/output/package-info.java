/** The output of commands: tables, JSON, YAML, progress bars and exit codes. */
@NullMarked
package io.mycelium.cli.output;

import org.jspecify.annotations.NullMarked;
