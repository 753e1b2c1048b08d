/**
 * Text for operators: the program's version, progress, and the exceptions whose message is shown
 * without a stack trace.
 */
@NullMarked
package io.mycelium.fleet.operator;

import org.jspecify.annotations.NullMarked;
