package io.mycelium.host;

/** The holder of leases on slots. It is called under the host's monitor, and must not block. */
interface Holder {
  /** The number of the application's leases behind it; it is idle without any. */
  int users();

  /** Gives its leases back if it is idle; false if it is not. */
  boolean giveUp(String reason);

  /** One of its slots is yanked, and takes no new users. */
  void withdrawn();

  /** One of its leases has ended, because the release is revoked or its process has died. */
  void lost(String reason);
}
