/**
 * The ports of a journal's store, and their rows, settings and failures. Each store implements them
 * in a package of its own, and {@code plugin} puts Pekko Persistence on top.
 */
@NullMarked
package io.mycelium.persistence;

import org.jspecify.annotations.NullMarked;
