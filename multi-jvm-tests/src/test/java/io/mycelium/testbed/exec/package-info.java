/** Tests of unsigned commands and workflow engines. */
@NullMarked
package io.mycelium.testbed.exec;

import org.jspecify.annotations.NullMarked;
