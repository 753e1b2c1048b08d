package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The versions that each request has last had, from which updates start, also after a restart. */
final class KeptVersions {
  private static final String FILE = "versions.json";

  /** Beyond these, the request that has changed longest ago is forgotten. */
  private static final int MAX_REQUESTS = 4_096;

  private final HostDirectory directory;
  private volatile Map<Request, Map<ComponentId, Version>> kept;

  KeptVersions(HostDirectory directory) {
    this.directory = directory;
    this.kept =
        directory
            .read(FILE, KeptVersions::parse, "each request gets its newest release")
            .orElse(Map.of());
  }

  private static Map<Request, Map<ComponentId, Version>> parse(Map<String, @Nullable Object> json) {
    Map<Request, Map<ComponentId, Version>> all = new LinkedHashMap<>();
    json.forEach(
        (request, value) -> {
          String[] words = request.split(" ", 2);
          if (words.length < 2 || !(value instanceof Map<?, ?> versions)) {
            throw new IllegalArgumentException(
                "'%s' is not a request with its versions".formatted(request));
          }
          Map<ComponentId, Version> parsed = new TreeMap<>();
          versions.forEach(
              (component, version) ->
                  parsed.put(
                      new ComponentId(String.valueOf(component)),
                      Version.parse(String.valueOf(version))));
          all.put(Request.parse(words[0], words[1]), parsed);
        });
    return all;
  }

  /** Empty for a new request. */
  Map<ComponentId, Version> of(Request request) {
    return kept.getOrDefault(request, Map.of());
  }

  /** The requests that use a component, themselves or as a dependency. */
  List<Request> using(ComponentId component) {
    return kept.entrySet().stream()
        .filter(each -> each.getValue().containsKey(component))
        .map(Map.Entry::getKey)
        .toList();
  }

  synchronized void keep(Request request, Map<ComponentId, Version> versions) {
    if (of(request).equals(versions)) {
      return;
    }
    SequencedMap<Request, Map<ComponentId, Version>> all = new LinkedHashMap<>(kept);
    all.putLast(request, versions);
    if (all.size() > MAX_REQUESTS) {
      all.pollFirstEntry();
    }
    Map<String, Map<String, String>> json = new LinkedHashMap<>();
    all.forEach(
        (each, chosen) -> {
          Map<String, String> texts = new TreeMap<>();
          chosen.forEach((component, version) -> texts.put(component.value(), version.toString()));
          json.put(each.toString(), texts);
        });
    directory.write(FILE, json);
    kept = all;
  }
}
