/** Tests of virtual machines. */
@NullMarked
package io.mycelium.testbed.vm;

import org.jspecify.annotations.NullMarked;
