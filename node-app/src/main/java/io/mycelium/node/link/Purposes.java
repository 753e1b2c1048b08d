package io.mycelium.node.link;

import io.mycelium.machine.rotation.PasswordChannel;

/** The purposes of channels on the data plane. The numbers are sent, so they must never change. */
public final class Purposes {
  /** A stream between two slots of a component. */
  public static final int STREAMS = 1;

  /** A member asks another for the fleet's key of secrets. */
  public static final int SECRET_KEY = 2;

  /** A member's connections to the replicas of services on a node. */
  public static final int REPLICAS = 3;

  /** A worker's link. */
  public static final int LINK = 4;

  /** A worker answers {@link Frame.CallBack}; its first chunk is the token. */
  public static final int CALL_BACK = 5;

  /** A worker opens a stream; its first chunk is the id of the other node. */
  public static final int WORKER_STREAMS = 6;

  /** A worker's {@link Upload}s, one after the other. */
  public static final int UPLOADS = 7;

  /** A member asks another for the journal's password. */
  public static final int JOURNAL_PASSWORD = PasswordChannel.PURPOSE;

  private Purposes() {}
}
