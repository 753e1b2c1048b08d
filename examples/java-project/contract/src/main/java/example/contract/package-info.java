/** The types that the provider shares with its callers. */
@NullMarked
package example.contract;

import org.jspecify.annotations.NullMarked;
