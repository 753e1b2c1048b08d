package io.mycelium.distribution.bundle;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a program that only the sandbox can provide. Its images are its dependencies.
 *
 * @param user {@code USER} or {@code USER:GROUP} in its image, by name or number; empty for root
 * @param workdirs the working directory of each operation that does not run in the component's
 *     files
 * @param folders the names of the folders that its node must offer
 * @param devices the same for device files
 * @param image null unless the release is itself an image, and has no operations
 * @param volumes the paths of its image's volumes whose content must outlast an attempt
 */
public record SandboxSpec(
    String user,
    Map<String, String> workdirs,
    List<String> folders,
    List<String> devices,
    @Nullable Image image,
    List<String> volumes) {
  /** That of a program which also runs without the sandbox. */
  public static final SandboxSpec NONE = new SandboxSpec("", Map.of(), List.of(), List.of(), null);

  private static final int MAX_NAMES = 16;
  private static final int MAX_VOLUMES = 64;
  private static final int MAX_FILE_NAME_LENGTH = 255;

  /** Refuses malformed names. */
  public SandboxSpec {
    checkUser(user);
    workdirs.values().forEach(SandboxSpec::checkWorkdir);
    workdirs = Collections.unmodifiableMap(new TreeMap<>(workdirs));
    folders = checkNames(folders);
    devices = checkNames(devices);
    volumes = checkVolumes(volumes);
  }

  /** A spec without volumes. */
  public SandboxSpec(
      String user,
      Map<String, String> workdirs,
      List<String> folders,
      List<String> devices,
      @Nullable Image image) {
    this(user, workdirs, folders, devices, image, List.of());
  }

  /** Returns the paths, if volumes may have them. */
  public static List<String> checkVolumes(List<String> paths) {
    Names.checkCount("volumes", paths.size(), MAX_VOLUMES);
    for (String path : paths) {
      if (!path.matches("/\\P{Cntrl}+")
          || (path + "/").matches(".*/\\.{0,2}/.*")
          || folderOf(path).length() > MAX_FILE_NAME_LENGTH) {
        throw Extras.malformed(
            "the volume '%s' is no short, plain path like /data".formatted(Names.shorten(path)));
      }
    }
    return List.copyOf(paths);
  }

  /** The name of the folder in which a node keeps a volume. */
  public static String folderOf(String volume) {
    return URLEncoder.encode(volume.substring(1), StandardCharsets.UTF_8);
  }

  /** Why no service can run the program, with the remedies; empty if one can. */
  public Optional<String> refusalOfService() {
    return volumes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the image has the volumes %s, whose data a service would lose whenever a replica starts again; use a resident, which keeps them, or write 'scratch-volumes: %1$s' in component.yaml and publish again"
                .formatted(volumes));
  }

  /** Returns the text, if it can name a user. */
  public static String checkUser(String user) {
    if (!user.matches("([\\w.-]{1,64}(:[\\w.-]{1,64})?)?")) {
      throw Extras.malformed(
          "the user '%s' is not like nobody, 1000 or 1000:1000".formatted(Names.shorten(user)));
    }
    return user;
  }

  /** Returns the text, if it can be a working directory. */
  public static String checkWorkdir(String path) {
    if (!path.matches("/\\P{Cntrl}{0,1024}")) {
      throw Extras.malformed(
          "the working directory '%s' is no absolute path like /app"
              .formatted(Names.shorten(path)));
    }
    return path;
  }

  /** Returns the names, if folders or devices may have them. */
  public static List<String> checkNames(List<String> names) {
    Names.checkCount("folders or devices", names.size(), MAX_NAMES);
    for (String name : names) {
      if (!name.matches("[a-z0-9][a-z0-9_-]{0,31}")) {
        throw Extras.malformed(
            "'%s' is no name of 1 to 32 lower-case letters, digits, '-' and '_'; only a machine's mycelium.conf gives the path for a name"
                .formatted(Names.shorten(name)));
      }
    }
    return List.copyOf(names);
  }
}
