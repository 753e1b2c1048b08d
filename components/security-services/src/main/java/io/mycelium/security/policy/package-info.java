/** Compiles and evaluates rules in CEL. The core stores the policy and enforces the answers. */
@NullMarked
package io.mycelium.security.policy;

import org.jspecify.annotations.NullMarked;
