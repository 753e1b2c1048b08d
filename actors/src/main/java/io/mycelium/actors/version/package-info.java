/** The nodes' signed observations of versions that have worked or failed. */
@NullMarked
package io.mycelium.actors.version;

import org.jspecify.annotations.NullMarked;
