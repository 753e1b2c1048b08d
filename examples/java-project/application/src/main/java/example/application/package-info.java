/** A web application that calls the contract through a host. */
@NullMarked
package example.application;

import org.jspecify.annotations.NullMarked;
