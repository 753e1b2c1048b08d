package io.mycelium.machine.identity;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * A node in the roster of a fleet of several machines.
 *
 * @param name its name for operators
 * @param id its node id
 * @param api the URL of its API; empty until its first start
 * @param warden the id of its warden's key; empty until its first start
 * @param authority whether its machine has the authority's key
 * @param removed whether the root has revoked it, or it has departed
 * @param worker whether it is a worker, which has no API
 * @param gateway the HOST:PORT at which workers connect to it; empty for a worker, and for a member
 *     of a version without workers
 * @param promotable whether the fleet may make this worker a member
 * @param forgetAfterSeconds how long an ephemeral worker may be lost; 0 for other nodes
 * @param enlisted whether this worker was given the certificate of a member
 * @param departed whether this worker was removed without the root
 */
@JsonIgnoreProperties(ignoreUnknown = true) // A newer version may record more.
public record FleetMember(
    String name,
    String id,
    String api,
    String warden,
    boolean authority,
    boolean removed,
    boolean worker,
    String gateway,
    boolean promotable,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long forgetAfterSeconds,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean enlisted,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean departed) {
  private static final String FILE = "members.json";

  /** Supplies the field that older versions omit. */
  public FleetMember {
    gateway = Objects.requireNonNullElse(gateway, "");
  }

  /** A node that is not promotable. */
  public FleetMember(
      String name,
      String id,
      String api,
      String warden,
      boolean authority,
      boolean removed,
      boolean worker,
      String gateway) {
    this(name, id, api, warden, authority, removed, worker, gateway, false, 0, false, false);
  }

  /** The same worker, with the terms of its join token. */
  public FleetMember withTerms(boolean mayBePromoted, long absentSeconds) {
    return new FleetMember(
        name,
        id,
        api,
        warden,
        authority,
        removed,
        worker,
        gateway,
        mayBePromoted,
        absentSeconds,
        enlisted,
        departed);
  }

  /** The same worker, which the fleet may or may not make a member. */
  public FleetMember withPromotable(boolean allowed) {
    return withTerms(allowed, forgetAfterSeconds);
  }

  /** The same node under another warden. */
  public FleetMember withWarden(String key) {
    return new FleetMember(
        name,
        id,
        api,
        key,
        authority,
        removed,
        worker,
        gateway,
        promotable,
        forgetAfterSeconds,
        enlisted,
        departed);
  }

  /** The same worker, once it has the certificate of a member. */
  public FleetMember asEnlisted() {
    return new FleetMember(
        name, id, api, warden, authority, removed, worker, gateway, promotable, 0, true, departed);
  }

  /** The same worker, removed without the root. */
  public FleetMember asDeparted() {
    return new FleetMember(
        name, id, api, warden, authority, true, worker, gateway, false, 0, false, true);
  }

  /** Whether the fleet removes this worker by itself once it has been lost for a time. */
  public boolean ephemeral() {
    return forgetAfterSeconds > 0;
  }

  /** Whether the node is a worker that has never had the certificate of a member. */
  public boolean hasOnlyAWorkersKey() {
    return worker && !enlisted;
  }

  /** A member that takes no workers. */
  public FleetMember(
      String name, String id, String api, String warden, boolean authority, boolean removed) {
    this(name, id, api, warden, authority, removed, false, "");
  }

  /** Whether workers can connect to the node. */
  public boolean takesWorkers() {
    return !removed && !gateway.isEmpty();
  }

  /** The same member, marked as revoked. */
  public FleetMember asRemoved() {
    return new FleetMember(name, id, api, warden, authority, true, worker, gateway);
  }

  /** The file in which the node in this directory keeps the roster. */
  public static Path copyIn(Path node) {
    return node.resolve(FILE);
  }

  /** The roster as the node in this directory last read it. */
  public static List<FleetMember> readCopy(Path node) {
    return PrivateFiles.read(copyIn(node), FleetMember[].class).map(List::of).orElse(List.of());
  }

  /** The API of one of the nodes in these directories, for a hint. */
  static String anyUrl(List<Path> nodes) {
    return nodes.stream()
        .flatMap(node -> readCopy(node).stream().filter(member -> node.endsWith(member.name())))
        .map(FleetMember::api)
        .findFirst()
        .orElse("URL");
  }

  /** Keeps the roster for the warden and the command line, which don't connect to the store. */
  public static void writeCopy(Path node, List<FleetMember> members) {
    PrivateFiles.write(copyIn(node), members);
  }
}
