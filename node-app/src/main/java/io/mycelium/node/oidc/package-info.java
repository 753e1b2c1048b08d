/**
 * Logs people in by OpenID Connect's code flow with PKCE. The node is the provider's client, and
 * keeps no state between the two requests; the result is an API token that expires.
 */
@NullMarked
package io.mycelium.node.oidc;

import org.jspecify.annotations.NullMarked;
