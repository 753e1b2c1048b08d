/** The commands that publish, copy, prove and roll out releases. */
@NullMarked
package io.mycelium.cli.release;

import org.jspecify.annotations.NullMarked;
