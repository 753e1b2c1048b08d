/** Serves the logs of tasks and the feed of events. */
@NullMarked
package io.mycelium.node.api.log;

import org.jspecify.annotations.NullMarked;
