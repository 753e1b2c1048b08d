/** Tests of components on a fleet: their context, transfers and rollouts. */
@NullMarked
package io.mycelium.testbed.component;

import org.jspecify.annotations.NullMarked;
