/**
 * The log of erasures. It is separate from the tasks' own events, because an archived task takes no
 * more, and because nodes that were down must find what to delete.
 */
@NullMarked
package io.mycelium.audit.erasure;

import org.jspecify.annotations.NullMarked;
