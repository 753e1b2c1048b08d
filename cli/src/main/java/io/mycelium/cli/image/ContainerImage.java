package io.mycelium.cli.image;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.RegistryOptions;
import io.mycelium.cli.output.TransferProgress;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.source.ImageRegistry;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.FileTransfers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One platform of a container image, with the defaults of its configuration. */
public final class ContainerImage implements ImageSource {
  private static final Pattern LOCAL = Pattern.compile("(oci|docker-archive):(?!//)([^:]+):?(.*)");
  private static final int MAX_LAYERS = 256;
  private static final int MAX_NESTING = 4;

  /** Entries that name the platform come first, and of those the variant that needs the least. */
  private static final Comparator<JsonNode> PREFERRED =
      Comparator.comparing((JsonNode each) -> !each.has("platform"))
          .thenComparing(each -> each.at("/platform/variant").asText());

  private final Supplier<ImageStore> stores;
  private final Optional<Path> local;
  private final Image image;
  private final JsonNode layers;
  private final JsonNode config;

  /** Reads the manifest and the configuration. A local image's path starts at {@code folder}. */
  public ContainerImage(String reference, Path folder, String platform, RegistryOptions options)
      throws IOException {
    Matcher parts = LOCAL.matcher(reference);
    this.local = parts.matches() ? Optional.of(folder.resolve(parts.group(2))) : Optional.empty();
    this.stores =
        () ->
            local
                .<ImageStore>map(
                    path ->
                        parts.group(1).equals("oci")
                            ? new LayoutStore(path, parts.group(3))
                            : new ArchiveStore(path, parts.group(3)))
                .orElseGet(() -> RegistryStore.of(reference, options));
    try (ImageStore store = stores.get()) {
      byte[] top = store.top();
      JsonNode manifest = select(store, Json.MAPPER.readTree(top), platform);
      this.layers = manifest.path("layers");
      this.config = configuration(store, manifest.path("config"));
      this.image =
          new Image(
              "%.200s".formatted(reference.replaceFirst("@sha256:.*", "")),
              store instanceof ArchiveStore
                  ? ImageStore.digest(manifest.path("config"))
                  : Digest.of(top),
              false);
    } catch (JsonProcessingException e) {
      throw new IOException(
          "its index, manifest or configuration is no JSON: push or save the image again", e);
    }
    check(platform);
  }

  /** Checks a reference, and makes a path in it start at a folder instead of the current one. */
  public static String seenFrom(Path folder, String reference) {
    Matcher parts = LOCAL.matcher(reference);
    if (!parts.matches()) {
      return RegistryStore.parts(reference).group();
    }
    Path path = Path.of(parts.group(2));
    return path.isAbsolute() || Files.notExists(path)
        ? reference
        : parts.group(1)
            + ":"
            + folder.toAbsolutePath().normalize().relativize(path.toAbsolutePath().normalize())
            + reference.substring(parts.end(2));
  }

  private static JsonNode select(ImageStore store, JsonNode top, String platform)
      throws IOException {
    JsonNode document = top;
    for (int depth = 0; depth < MAX_NESTING && document.has("manifests"); depth++) {
      JsonNode all = document.path("manifests");
      Digest chosen =
          ImageStore.digest(
              all.valueStream()
                  .filter(
                      each ->
                          !each.has("platform")
                              || platformOf(each.path("platform")).equals(platform))
                  .min(PREFERRED)
                  .orElseThrow(
                      () ->
                          wrongPlatform(
                              all.valueStream().map(each -> each.path("platform")), platform)));
      document = Json.MAPPER.readTree(ImageStore.verified(chosen, store.manifest(chosen)));
    }
    return document;
  }

  private static JsonNode configuration(ImageStore store, JsonNode descriptor) throws IOException {
    if (!descriptor.isObject()
        || descriptor.path("size").asLong() > ImageRegistry.MAX_DOCUMENT_BYTES) {
      throw new IOException(
          "it is no image in the OCI format or Docker's schema 2: convert it with 'skopeo copy'");
    }
    return Json.MAPPER.readTree(
        ImageStore.verified(ImageStore.digest(descriptor), store.configuration(descriptor)));
  }

  private void check(String platform) throws IOException {
    int listed = config.at("/rootfs/diff_ids").size();
    if (layers.isEmpty() || layers.size() > MAX_LAYERS || layers.size() != listed) {
      throw new IOException(
          "it has %d layers, and its configuration lists %d: name a container image of 1 to %d layers"
              .formatted(layers.size(), listed, MAX_LAYERS));
    }
    if (!platformOf(config).equals(platform)) {
      throw wrongPlatform(Stream.of(config), platform);
    }
    double bytes =
        layers.valueStream().mapToDouble(layer -> Math.max(0, layer.path("size").asLong())).sum();
    if (bytes > BundleLimits.MAX_CONTENT_BYTES) {
      throw new IOException(
          "its layers have %d bytes, the limit is %d: move data to a named folder of the nodes"
              .formatted((long) bytes, BundleLimits.MAX_CONTENT_BYTES));
    }
  }

  private static String platformOf(JsonNode described) {
    return Platform.of(described.path("os").asText(), described.path("architecture").asText());
  }

  private static IOException wrongPlatform(Stream<JsonNode> offered, String wanted) {
    return new IOException(
        "it is for %s, not for %s: name the platform of your nodes with --platform, or use another image"
            .formatted(
                offered
                    .map(ContainerImage::platformOf)
                    .filter(each -> !each.startsWith("unknown"))
                    .distinct()
                    .collect(Collectors.joining(" and ")),
                wanted));
  }

  /** {@code ENTRYPOINT} followed by {@code CMD}; may be empty. */
  public List<String> command() {
    return Stream.concat(texts("Entrypoint"), texts("Cmd")).toList();
  }

  @Override
  public Map<String, String> env() {
    return env((_, _) -> {});
  }

  /** The variables of {@code ENV} that {@link #env} lacks, each with why no program may have it. */
  public Map<String, String> unusableVariables() {
    Map<String, String> reasons = new TreeMap<>();
    var _ = env(reasons::put);
    return reasons;
  }

  private Map<String, String> env(BiConsumer<String, String> leftOut) {
    Map<String, String> env = new TreeMap<>();
    for (String[] pair : texts("Env").map(each -> each.split("=", 2)).toList()) {
      try {
        if (pair.length == 2) {
          env.put(pair[0], Program.checkVariable(pair[0], pair[1]));
        }
      } catch (VerificationException e) {
        leftOut.accept(pair[0], String.valueOf(e.getMessage()));
      }
    }
    return env;
  }

  /** {@code WORKDIR}. */
  public String workdir() {
    return "/" + TarReader.clean(config.at("/config/WorkingDir").asText(""));
  }

  /** {@code USER}; empty for root. */
  public String user() {
    return config.at("/config/User").asText("");
  }

  /** The paths of {@code VOLUME}, sorted. */
  public List<String> volumes() {
    return config
        .at("/config/Volumes")
        .propertyStream()
        .map(volume -> "/" + TarReader.clean(volume.getKey()))
        .distinct()
        .sorted()
        .toList();
  }

  private Stream<String> texts(String field) {
    return config.path("config").path(field).valueStream().map(JsonNode::asText);
  }

  @Override
  public Image image() {
    return image;
  }

  @Override
  public List<Path> local() {
    return local.stream().toList();
  }

  /** The configuration has the digest of each layer's content, so that of its blob adds nothing. */
  @Override
  public List<Layer> layers(Path work, Consumer<String> status, Consumer<String> notes)
      throws IOException {
    List<Layer> fetched = new ArrayList<>();
    try (ImageStore store = stores.get()) {
      for (JsonNode layer : layers) {
        Path file = work.resolve("layer-" + fetched.size());
        TransferProgress progress =
            new TransferProgress(status, "a layer", fetched.size(), layers.size());
        try {
          store.fetch(
              layer,
              file,
              done ->
                  progress.progress(
                      FileTransfers.Step.DOWNLOADING, done, layer.path("size").asLong()));
        } catch (SourceException e) {
          for (int done = 0; done < fetched.size(); done++) {
            store.keep(layers.path(done), fetched.get(done).file());
          }
          throw e;
        }
        fetched.add(
            new Layer(
                file,
                ImageStore.digest(config.at("/rootfs/diff_ids").path(fetched.size()).asText())));
      }
    }
    return fetched;
  }
}
