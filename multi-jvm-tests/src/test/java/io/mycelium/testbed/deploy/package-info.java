/** Tests of containers, Kubernetes and the files that deploy a fleet. */
@NullMarked
package io.mycelium.testbed.deploy;

import org.jspecify.annotations.NullMarked;
