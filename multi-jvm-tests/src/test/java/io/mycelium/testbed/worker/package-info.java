/** Tests of workers and their links. */
@NullMarked
package io.mycelium.testbed.worker;

import org.jspecify.annotations.NullMarked;
