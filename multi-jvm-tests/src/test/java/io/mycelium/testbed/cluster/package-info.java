/** Tests of members, their stores and their recovery. */
@NullMarked
package io.mycelium.testbed.cluster;

import org.jspecify.annotations.NullMarked;
