package io.mycelium.api;

/**
 * Thrown when the node lacks a requested facility, because this release of the node does not have
 * it or the operator has not enabled it. The call had no effect. Catch it if the component can work
 * without the facility; otherwise let {@link Component#start} throw it, for the operator to see.
 */
public final class NotAvailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The facility that is missing. */
  private final Facility facility;

  /** The optional facilities that a node can provide to a component. */
  public enum Facility {
    /** {@link ComponentContext#keyValue()}. */
    KEY_VALUE,
    /** {@link ComponentContext#configuration()}. */
    CONFIGURATION,
    /** {@link ComponentContext#secrets()}. */
    SECRETS,
    /** {@link ComponentContext#metrics()}. */
    METRICS,
    /** {@link ComponentContext#services()}. */
    SERVICES,
    /** {@link ComponentContext#messaging()}. */
    MESSAGING,
    /** {@link ComponentContext#http()}. */
    HTTP,
    /** {@link ComponentContext#audit()}. */
    AUDIT,
    /** {@link ComponentContext#identity()}. */
    IDENTITY,
    /** {@link ComponentContext#members()}. */
    MEMBERS,
    /** {@link ComponentContext#processes()}. */
    PROCESSES,
    /** {@link ComponentContext#endpoints()}. */
    ENDPOINTS,
    /** {@link ComponentContext#tasks()}. */
    TASKS,
    /** {@link ComponentContext#updates()}. */
    UPDATES,
    /** {@link ComponentContext#kubernetes()}. */
    KUBERNETES,
    /** {@link ComponentContext#steps()}. Since API 0.1.2. */
    STEPS
  }

  /**
   * Creates the exception.
   *
   * @param facility the missing facility
   * @param reason why it is missing, and how to fix that
   */
  public NotAvailableException(Facility facility, String reason) {
    super("facility " + facility + " is not available: " + reason);
    this.facility = facility;
  }

  /** The facility that is missing. */
  public Facility facility() {
    return facility;
  }
}
