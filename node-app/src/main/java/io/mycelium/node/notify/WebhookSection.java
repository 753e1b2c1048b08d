package io.mycelium.node.notify;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.FleetFile.ScheduleEntry;
import io.mycelium.fleet.routes.FleetFile.WebhookEntry;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import io.mycelium.node.apply.Section;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The webhooks of a fleet file. The entries that a plan compares and shows have no URL.
 *
 * @param file the entries as the file has them
 * @param schedules the schedules of the file, which are all that remain after a removal
 */
public record WebhookSection(
    Webhooks webhooks,
    Map<String, WebhookEntry> file,
    Map<String, ScheduleEntry> schedules,
    Principal who)
    implements Section<WebhookEntry> {
  private static final String OTHER_URL = "(another)";

  /** The entries of an export. */
  public static Map<String, WebhookEntry> entries(Webhooks webhooks) {
    Map<String, WebhookEntry> entries = new TreeMap<>();
    webhooks
        .all()
        .forEach(
            hook ->
                entries.put(
                    hook.name(),
                    new WebhookEntry("", "", hook.format(), hook.problems(), hook.heartbeat())));
    return entries;
  }

  @Override
  public Map<String, WebhookEntry> stored() {
    return entries(webhooks);
  }

  @Override
  public WebhookEntry normalized(String name, WebhookEntry entry) {
    if (!entry.urlEnv().isEmpty()) {
      throw new IllegalArgumentException("only the command line reads 'url-env'; give 'url'");
    }
    Optional<Webhook> known = webhooks.find(name);
    boolean keepsUrl = entry.url().isEmpty();
    if (keepsUrl && known.isEmpty()) {
      throw new IllegalArgumentException(
          "the webhook is new, and an export has no URLs; give 'url-env' or 'url'");
    }
    if (!keepsUrl) {
      // The comparison would let others try out URLs.
      requireAdmin();
      keepsUrl = known.filter(hook -> webhooks.hasUrl(hook, entry.url())).isPresent();
    }
    return new WebhookEntry(
        keepsUrl ? "" : OTHER_URL,
        "",
        entry.format(),
        entry.problems(),
        Heartbeat.normalized(entry.heartbeat()));
  }

  @Override
  public Runnable change(String name, WebhookEntry entry, Map<String, WebhookEntry> all) {
    requireAdmin();
    WebhookBody body =
        new WebhookBody(
            name,
            Objects.requireNonNull(file.get(name)).url(),
            entry.format(),
            entry.problems(),
            true,
            Objects.requireNonNullElse(entry.heartbeat(), "0s"));
    webhooks.check(body, all.size());
    return () -> {
      var _ = webhooks.add(body, who);
    };
  }

  @Override
  public Runnable removal(String name, WebhookEntry entry) {
    requireAdmin();
    NotifyRoutes.requireUnused(
        name,
        schedules.entrySet().stream()
            .filter(each -> name.equals(each.getValue().webhook()))
            .map(Map.Entry::getKey)
            .toList());
    return () -> webhooks.remove(name, who);
  }

  /** A file from before the section existed must not silence the fleet, or cost it its URLs. */
  @Override
  public Optional<String> reasonToKeep(WebhookEntry entry) {
    return file.isEmpty()
        ? Optional.of("the file has no webhooks; 'mycelium notify remove' removes it")
        : Optional.empty();
  }

  private void requireAdmin() {
    if (!who.role().includes(Role.ADMIN)) {
      throw new ApiException(
          ApiError.FORBIDDEN, "changing a webhook or giving its URL needs the role admin");
    }
  }
}
