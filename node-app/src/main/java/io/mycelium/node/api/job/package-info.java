/** Admits, launches and shows jobs, schedules and the steps of runs. */
@NullMarked
package io.mycelium.node.api.job;

import org.jspecify.annotations.NullMarked;
