/** Tests of services, their addresses and overlay networks. */
@NullMarked
package io.mycelium.testbed.service;

import org.jspecify.annotations.NullMarked;
