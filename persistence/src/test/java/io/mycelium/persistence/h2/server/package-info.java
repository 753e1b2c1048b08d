/** Tests of the journal server. */
@NullMarked
package io.mycelium.persistence.h2.server;

import org.jspecify.annotations.NullMarked;
