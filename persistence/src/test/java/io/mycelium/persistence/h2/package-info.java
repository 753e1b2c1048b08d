@NullMarked
package io.mycelium.persistence.h2;

import org.jspecify.annotations.NullMarked;
