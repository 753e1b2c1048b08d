package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.api.Resource;
import java.time.Instant;

/** The routes of the settings that change without a restart. */
public final class SettingsApi {
  /** The scope of a setting for the whole fleet. */
  public static final String ALL = "all";

  private static final Group API = new Group("settings");
  static final String KEY = "A key of nodes such as instance.idle-grace, or COMPONENT:KEY";
  private static final Detail PREFIX =
      Detail.query("key", String.class, "Only keys that begin with this text");

  public static final Operation<Void, ListPage> LIST_SETTINGS =
      API.get(
              "/v1/config",
              "listSettings",
              Body.list(SettingFacts.class),
              "The live settings, and their effect on the answering node")
          .with(
              PREFIX, Detail.query(Protocol.TARGET, String.class, "The node that answers instead"))
          .fails(ApiError.INVALID, ApiError.UNAVAILABLE);

  public static final Operation<Void, ListPage> LIST_SETTING_CHANGES =
      API.get(
              "/v1/config/history",
              "listSettingChanges",
              Body.list(SettingChangeFacts.class),
              "The last 1,000 changes of live settings, oldest first")
          .with(
              PREFIX,
              Detail.query(
                  "release",
                  String.class,
                  "NAME@VERSION, in place of key: the keys of that component and of its dependencies. A limited token needs it, and gets no values"))
          .fails(ApiError.INVALID, ApiError.UNAVAILABLE);

  public static final Operation<SettingBody, Resource> CHANGE_SETTING =
      API.order("/v1/config", "changeSetting", SettingFacts.class, "Sets or removes a live setting")
          .needs(Access.ADMIN)
          .takes(Body.json(SettingBody.class), 64 * 1024)
          .with(Detail.IDEMPOTENT);

  private SettingsApi() {}

  /** Sets or removes one setting. */
  @Field(schema = "SettingOrder")
  public record SettingBody(
      @Field(required = true, value = KEY) String key,
      @Field(orElse = "\"all\"", value = "all, zone=ZONE or node=NODE") String on,
      String value,
      @Field(orElse = "false", value = "Removes the setting instead") boolean unset)
      implements ApiRecord {}

  /** A setting as one node sees it. */
  public record SettingFacts(
      @Field(KEY) String key,
      String on,
      String value,
      @Field("The name of the answering node") String node,
      @Field("'in force', or why that node does not use the value") String effect)
      implements ApiRecord {
    /** The effect of a value that the node uses. INVARIANT: clients compare it. */
    public static final String IN_FORCE = "in force";

    /** The effect of a value whose scope leaves the node out. INVARIANT: clients compare it. */
    public static final String FOR_OTHERS = "for other nodes";

    /** Whether the node does not use a value that is meant for it. */
    public boolean overruled() {
      return !effect.equals(IN_FORCE) && !effect.equals(FOR_OTHERS);
    }
  }

  /** One change of a setting. */
  public record SettingChangeFacts(
      long revision,
      Instant time,
      String principal,
      @Field(oneOf = "set unset") String change,
      String key,
      String on,
      String value)
      implements ApiRecord {}
}
