/** A certificate authority for workloads, separate from the authority that admits nodes. */
@NullMarked
package io.mycelium.security.certificate;

import org.jspecify.annotations.NullMarked;
