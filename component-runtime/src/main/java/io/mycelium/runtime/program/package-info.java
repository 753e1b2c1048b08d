/**
 * The external programs that components run. The node owns them, so the next version of a component
 * can adopt them.
 */
@NullMarked
package io.mycelium.runtime.program;

import org.jspecify.annotations.NullMarked;
