/**
 * Text for operators: the program's version, progress, and the exceptions whose message is shown
 * without a stack trace.
 */
@NullMarked
package io.mycelium.node.operator;

import org.jspecify.annotations.NullMarked;
