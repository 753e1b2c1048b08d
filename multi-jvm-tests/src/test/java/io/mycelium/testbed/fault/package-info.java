/** Tests of fleets under faults and overload. */
@NullMarked
package io.mycelium.testbed.fault;

import org.jspecify.annotations.NullMarked;
