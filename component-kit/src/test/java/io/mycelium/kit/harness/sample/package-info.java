/** Sample components for the tests of the harness. */
@NullMarked
package io.mycelium.kit.harness.sample;

import org.jspecify.annotations.NullMarked;
