/**
 * Helpers that first-party components share. Each component bundles its own copy of the jar, so
 * this package is no API, and a change here changes every component that depends on it.
 */
@NullMarked
package io.mycelium.support;

import org.jspecify.annotations.NullMarked;
