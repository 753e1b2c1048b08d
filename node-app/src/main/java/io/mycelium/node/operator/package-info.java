/**
 * Failures and progress as an operator reads them: the exceptions whose message is shown without a
 * stack trace.
 */
@NullMarked
package io.mycelium.node.operator;

import org.jspecify.annotations.NullMarked;
