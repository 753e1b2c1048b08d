package io.mycelium.runtime.wasm;

/** A module is refused; the message gives the reason. */
final class ModuleException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ModuleException(String message) {
    super(message);
  }
}
