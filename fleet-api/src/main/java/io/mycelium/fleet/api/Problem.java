package io.mycelium.fleet.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Something in the fleet that fails now, or will within 30 days. */
@Field(schema = "FleetProblem")
public record Problem(
    @Field("The kind of problem, such as service-failing; later versions add codes") String code,
    @Field("What it concerns, as KIND/NAME, such as service/web; or fleet") String subject,
    @Field("When it began; if no stored fact says so, when the answering node first saw it")
        Instant since,
    @Field("What is wrong, in words that may change while it lasts") String says,
    @Field("What ends it") String remedy,
    @Field("The component whose work it concerns") @Nullable String component)
    implements ApiRecord {
  /** The problem's id, which is the same on every member for as long as it lasts. */
  public String id() {
    return code + ":" + subject;
  }

  /** The same problem as one of a component's work. */
  public Problem of(String owner) {
    return new Problem(code, subject, since, says, remedy, owner);
  }

  /** The same problem with another start. */
  public Problem from(Instant start) {
    return new Problem(code, subject, start, says, remedy, component);
  }
}
