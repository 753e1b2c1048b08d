/** The class loader of a slot and the URLs of its resources. */
@NullMarked
package io.mycelium.runtime.loader;

import org.jspecify.annotations.NullMarked;
