/** The commands for the security policy and for certificates of workloads. */
@NullMarked
package io.mycelium.node.cli.security;

import org.jspecify.annotations.NullMarked;
