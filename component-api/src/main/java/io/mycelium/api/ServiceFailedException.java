package io.mycelium.api;

/**
 * Thrown when a call of another component's service was made and failed: the provider threw, timed
 * out, was unloaded, or returned a value that can't be copied. Only the message is passed on,
 * because the provider's own exception would keep the provider's classes in memory.
 */
public final class ServiceFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param reason which call, of which provider, and why
   */
  public ServiceFailedException(String reason) {
    super(reason);
  }
}
