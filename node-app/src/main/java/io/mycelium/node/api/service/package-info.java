/** Checks, changes and shows services and residents. */
@NullMarked
package io.mycelium.node.api.service;

import org.jspecify.annotations.NullMarked;
