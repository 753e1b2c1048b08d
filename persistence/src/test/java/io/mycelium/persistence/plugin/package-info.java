/** Tests of the plug-ins. */
@NullMarked
package io.mycelium.persistence.plugin;

import org.jspecify.annotations.NullMarked;
