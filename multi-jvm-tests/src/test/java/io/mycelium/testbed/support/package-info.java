/** Fixtures shared by the tests of several features. */
@NullMarked
package io.mycelium.testbed.support;

import org.jspecify.annotations.NullMarked;
