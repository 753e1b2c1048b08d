package io.mycelium.actors.registry;

/** Why a release log from a source is refused as a whole. The names are stable. */
public enum LogFault {
  /** The log is shorter than one that this node saw in an earlier incarnation. */
  LOG_ROLLED_BACK,
  /** The log became shorter while this node was reading it. */
  LOG_SHRANK,
  /** The log contradicts the one that this node has seen, or its own head. */
  LOG_FORKED,
  /** A statement of the log is invalid or missing. */
  LOG_REFUSED
}
