/** The HTTP routes by which machines join, renew certificates and report deaths. */
@NullMarked
package io.mycelium.node.join;

import org.jspecify.annotations.NullMarked;
