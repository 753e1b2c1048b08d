package io.mycelium.fleet.routes;

import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Field;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import org.jspecify.annotations.Nullable;

/** The routes of the webhooks that are told of problems and of the ends of jobs. */
public final class NotifyApi {
  static final String FORMATS = "json text";
  static final String PROBLEMS =
      "Whether it is told of problems, and not only of jobs that name it";
  static final String HEARTBEAT =
      "How often it gets a heartbeat while the fleet can record work, such as 5min; 0s for never";
  static final String OF_RUNS = "The webhook that is told when a run ends";

  private static final Group API = new Group("notify");

  public static final Operation<Void, ListPage> LIST_WEBHOOKS =
      API.get(
              "/v1/webhooks",
              "listWebhooks",
              Body.list(WebhookFacts.class),
              "The webhooks, without their URLs")
          .fails(ApiError.UNAVAILABLE);

  public static final Operation<WebhookBody, Resource> ADD_WEBHOOK =
      API.order(
              "/v1/webhooks",
              "addWebhook",
              WebhookFacts.class,
              "Adds or changes a webhook; repeating the request is idempotent")
          .needs(Access.ADMIN)
          .takes(Body.json(WebhookBody.class), 16 * 1024)
          .with(Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> GET_KEY =
      API.order(
              "/v1/webhooks/{webhook}/key",
              "getWebhookKey",
              WebhookKeyFacts.class,
              "The key with which a receiver checks the signatures")
          .needs(Access.ADMIN)
          .with(Detail.IDEMPOTENT);

  public static final Operation<Void, Resource> TEST_WEBHOOK =
      API.order(
              "/v1/webhooks/{webhook}/test",
              "testWebhook",
              WebhookResultFacts.class,
              "Posts one message from the answering node, without a retry")
          .needs(Access.ADMIN);

  public static final Operation<Void, Resource> REMOVE_WEBHOOK =
      API.order(
              "/v1/webhooks/{webhook}/remove",
              "removeWebhook",
              WebhookResultFacts.class,
              "Removes a webhook that no schedule names, and drops the messages that wait for it")
          .needs(Access.ADMIN);

  private NotifyApi() {}

  /** A webhook as a request has it. One that exists keeps the values of the missing fields. */
  @Field(schema = "NewWebhook")
  public record WebhookBody(
      @Field(required = true, max = 63) String name,
      @Field("A secret, which no answer has") String url,
      @Field(oneOf = FORMATS, value = "json for a new webhook") @Nullable String format,
      @Field(PROBLEMS + "; true for a new webhook") @Nullable Boolean problems,
      @Field(orElse = "false", value = "Changes a webhook of this name") boolean replace,
      @Field(HEARTBEAT) @Nullable String heartbeat)
      implements ApiRecord {
    /** Treats an empty heartbeat as none, since a missing field is read as empty. */
    public WebhookBody {
      heartbeat = "".equals(heartbeat) ? null : heartbeat;
    }

    @Override
    public String toString() {
      return "WebhookBody[name=%s]".formatted(name);
    }
  }

  /** A webhook and its latest delivery. */
  public record WebhookFacts(
      String webhook,
      @Field(oneOf = FORMATS) String format,
      @Field(PROBLEMS) boolean problems,
      @Field(oneOf = "active failing") String state,
      @Field("When it last took a message other than a test or a heartbeat; empty if never")
          String delivered,
      @Field("Why the latest delivery failed") String reason,
      @Field("The time between its heartbeats; empty if it gets none") String heartbeat)
      implements ApiRecord {}

  /** The key of a webhook's signatures. */
  public record WebhookKeyFacts(String webhook, @Field("whsec_ and 32 bytes in base64") String key)
      implements ApiRecord {}

  /** The result of a test or a removal. */
  public record WebhookResultFacts(
      String webhook,
      @Field(oneOf = "delivered failed removed") String state,
      @Field("Why the test failed") String reason)
      implements ApiRecord {}
}
