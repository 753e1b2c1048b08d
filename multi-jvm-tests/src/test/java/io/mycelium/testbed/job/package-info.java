/** Tests of jobs, schedules and pipelines. */
@NullMarked
package io.mycelium.testbed.job;

import org.jspecify.annotations.NullMarked;
