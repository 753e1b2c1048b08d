/** Tests of tokens, logins, the security policy and remote use. */
@NullMarked
package io.mycelium.testbed.access;

import org.jspecify.annotations.NullMarked;
