/** Shows and changes the release log, the versions of components and their rollouts. */
@NullMarked
package io.mycelium.node.api.release;

import org.jspecify.annotations.NullMarked;
