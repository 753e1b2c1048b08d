package io.mycelium.runtime.layer;

import io.mycelium.api.Component;

/**
 * The code of a slot in the node's JVM: the classes of one class loader, and a factory for the
 * component. Opening it must not run any code of the component.
 */
public interface SlotCode {
  /** The loader of all that belongs to the slot; when it is collected, the slot is gone. */
  ClassLoader loader();

  /** The field {@code number} of the loader, which a heap dump is searched for if it leaks. */
  long number();

  /** The bytes of the class files that were defined. */
  long classBytes();

  /** The heap that the running code is known to hold; 0 if it is not counted. */
  default long heapBytes() {
    return 0;
  }

  /** The most tasks that may run or wait at a time. */
  default int maxTasks() {
    return LoadedComponent.MAX_RUNNING_TASKS;
  }

  /** The kind of thread that calls the component. */
  default Thread.Builder thread() {
    return Thread.ofVirtual();
  }

  /** The stack of such a thread in bytes; 0 if it is on the heap. */
  default long stackBytes() {
    return 0;
  }

  /** Makes the component; called once, on a thread of the slot. */
  Component make() throws Exception;

  /** Undoes the code's changes to JVM-wide state; its threads were told to end before. */
  default void sweep() {}

  /** Closes the code's files. */
  default void close() {}
}
