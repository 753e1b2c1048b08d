/** The commands for the security policy and for certificates of workloads. */
@NullMarked
package io.mycelium.cli.security;

import org.jspecify.annotations.NullMarked;
