/**
 * The tier {@code process} on the side of the child JVM. {@code ChildProgram} loads the component
 * with the ordinary {@code ComponentRuntime}; proxies stand for the facilities of the node.
 */
@NullMarked
package io.mycelium.runtime.process.child;

import org.jspecify.annotations.NullMarked;
