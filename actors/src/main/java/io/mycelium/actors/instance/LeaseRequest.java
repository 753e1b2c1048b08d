package io.mycelium.actors.instance;

import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import org.jspecify.annotations.Nullable;

/** A request for a lease, without its reply address. */
record LeaseRequest(
    VersionRange range,
    LeaseReply.Asked asked,
    long incarnation,
    String suspicion,
    @Nullable Version adopted) {
  LeaseHolder holder() {
    return asked.holder();
  }
}
