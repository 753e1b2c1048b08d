/**
 * The options of a task. {@link io.mycelium.audit.option.TaskOptionTable} declares each one once,
 * and the flags, the accepted keys, the version gate, the facts and the manual's table follow.
 *
 * <p>The package is in this module because it needs both the stored records of {@code actors} and
 * the text formats of {@code fleet-api}.
 */
@NullMarked
package io.mycelium.audit.option;

import org.jspecify.annotations.NullMarked;
