@NullMarked
package io.mycelium.actors.service;

import org.jspecify.annotations.NullMarked;
