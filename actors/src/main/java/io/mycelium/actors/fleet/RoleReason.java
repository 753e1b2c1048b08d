package io.mycelium.actors.fleet;

/** Why the role of sclerotium is given or taken. */
public enum RoleReason {
  /** The fleet has fewer sclerotia than configured. */
  VACANCY,
  /** A sclerotium is lost. */
  LOSS,
  /** A dedicated sclerotium is back. */
  RETURN,
  /** The sclerotia cover more zones or machines afterwards. */
  SPREAD,
  /** A sclerotium has lacked memory, disk or processor time for too long. */
  PRESSURE,
  /** The fleet has more sclerotia than configured. */
  SURPLUS,
  /** An operator asked for a promotion. */
  PROMOTION_REQUESTED,
  /** An operator asked for a demotion. */
  DEMOTION_REQUESTED
}
