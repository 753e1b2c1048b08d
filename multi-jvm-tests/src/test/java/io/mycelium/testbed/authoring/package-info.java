/** Tests of writing and publishing components, and of the guides for newcomers. */
@NullMarked
package io.mycelium.testbed.authoring;

import org.jspecify.annotations.NullMarked;
