@NullMarked
package io.mycelium.cli.config;

import org.jspecify.annotations.NullMarked;
