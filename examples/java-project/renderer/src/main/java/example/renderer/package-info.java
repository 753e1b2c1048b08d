/** The component that provides the contract. */
@NullMarked
package example.renderer;

import org.jspecify.annotations.NullMarked;
