/** Tests of the HTTP API's description and of its clients. */
@NullMarked
package io.mycelium.testbed.client;

import org.jspecify.annotations.NullMarked;
