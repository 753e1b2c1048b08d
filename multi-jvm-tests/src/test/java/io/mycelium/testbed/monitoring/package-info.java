/** Tests of the dashboard, metrics, problems and notifications. */
@NullMarked
package io.mycelium.testbed.monitoring;

import org.jspecify.annotations.NullMarked;
