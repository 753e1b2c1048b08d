package io.mycelium.actors.instance;

import io.mycelium.api.VersionRange;

/** A request for a lease, without its reply address. */
record LeaseRequest(
    VersionRange range, LeaseReply.Asked asked, long incarnation, String suspicion) {
  LeaseHolder holder() {
    return asked.holder();
  }
}
