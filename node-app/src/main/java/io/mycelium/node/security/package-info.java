/**
 * The core's part of security-services: it stores the policy, asks the component about tasks and
 * loads, and records denials and refused logins.
 */
@NullMarked
package io.mycelium.node.security;

import org.jspecify.annotations.NullMarked;
