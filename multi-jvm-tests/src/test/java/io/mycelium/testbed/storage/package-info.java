/** Tests of volumes and their drivers. */
@NullMarked
package io.mycelium.testbed.storage;

import org.jspecify.annotations.NullMarked;
