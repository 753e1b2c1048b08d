/** A component that calls the contract. */
@NullMarked
package example.titles;

import org.jspecify.annotations.NullMarked;
