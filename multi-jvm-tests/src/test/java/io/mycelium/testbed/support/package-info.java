/** What the tests of several features share. */
@NullMarked
package io.mycelium.testbed.support;

import org.jspecify.annotations.NullMarked;
