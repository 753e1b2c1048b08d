@NullMarked
package io.mycelium.host.sample;

import org.jspecify.annotations.NullMarked;
