/** A machine's folder of published bundles, and the uploads into it. */
@NullMarked
package io.mycelium.machine.source;

import org.jspecify.annotations.NullMarked;
