/** Tests of the options, files and logs of tasks. */
@NullMarked
package io.mycelium.testbed.task;

import org.jspecify.annotations.NullMarked;
