package io.mycelium.machine.join;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import io.mycelium.distribution.DurableFile;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.journal.JournalSetup;
import io.mycelium.machine.settings.HostOfferSettings;
import io.mycelium.machine.settings.OperatorFile;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.cassandra.CassandraAddress;
import io.mycelium.persistence.cassandra.CassandraSettings;
import io.mycelium.persistence.h2.server.JournalServer;
import io.mycelium.persistence.postgres.PostgresAddress;
import io.mycelium.persistence.postgres.PostgresSettings;
import io.mycelium.persistence.postgres.PostgresUrl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The settings that a joining machine receives.
 *
 * @param config the settings of the admitting machine in JSON, without those that describe that
 *     machine
 * @param files the content of the files that the settings name, by their path there
 * @param journal the journal's address; empty for a worker
 * @param password the journal's password
 */
record FleetSettings(String config, Map<String, byte[]> files, String journal, String password) {
  private static final String CASSANDRA = CassandraSettings.PATH;
  private static final List<String> OF_ONE_MACHINE =
      List.of(
          "mycelium.zone",
          "mycelium.link",
          "mycelium.capabilities",
          "mycelium.labels",
          "mycelium.cpus",
          "mycelium.kubernetes.node-name",
          "mycelium.kubernetes.kubeconfig",
          "mycelium.api.host",
          "mycelium.api.bind",
          "mycelium.api.port",
          "mycelium.cluster.port",
          "mycelium.data-plane.port",
          CASSANDRA + ".password-file");

  /** The sections of {@code mycelium} that a worker must not know, or has no use for. */
  private static final List<String> OF_MEMBERS = List.of("journal", "kubernetes", "api");

  /** The settings of the machine with this fleet directory, for a worker. */
  static FleetSettings forWorker(Path root) throws IOException {
    Config config =
        OperatorFile.readSet(root.resolve(FleetDirectory.OPERATOR_FILE)).withOnlyPath("mycelium");
    List<String> scopes = new ArrayList<>(List.of("mycelium"));
    if (config.hasPath("mycelium.nodes")) {
      config
          .getObject("mycelium.nodes")
          .keySet()
          .forEach(node -> scopes.add(ConfigUtil.joinPath("mycelium", "nodes", node)));
    }
    for (String scope : scopes) {
      for (String section : OF_MEMBERS) {
        config = config.withoutPath(scope + "." + section);
      }
    }
    return of(config, "", "");
  }

  /** The settings of the machine with this fleet directory, for a member. */
  static FleetSettings of(Path root) throws IOException {
    JournalLocation journal = JournalSetup.current(root).orElseThrow();
    Config config = OperatorFile.readSet(root.resolve(FleetDirectory.OPERATOR_FILE));
    if (journal instanceof CassandraSettings cassandra) {
      config =
          ConfigFactory.parseMap(
                  Map.of(
                      "datacenter", cassandra.datacenter(),
                      "user", cassandra.user(),
                      "tls.enabled", cassandra.tls(),
                      "tls.authorities", cassandra.authorities()))
              .atPath(CASSANDRA)
              .withFallback(config);
    } else {
      config = config.withoutPath(CASSANDRA);
    }
    return of(config, journal.toString(), journal.password());
  }

  private static FleetSettings of(Config set, String journal, String password) throws IOException {
    Config config = HostOfferSettings.without(set);
    for (String path : OF_ONE_MACHINE) {
      config = config.withoutPath(path);
    }
    Map<String, byte[]> files = new TreeMap<>();
    Optional<String> authorities = postgres(journal).flatMap(PostgresAddress::authorities);
    for (String file : Stream.concat(namedFiles(config).stream(), authorities.stream()).toList()) {
      files.put(file, Files.readAllBytes(Path.of(file)));
    }
    return new FleetSettings(
        config.root().render(ConfigRenderOptions.concise().setFormatted(true)),
        files,
        journal,
        password);
  }

  private static Optional<PostgresAddress> postgres(String journal) {
    return Optional.of(journal)
        .filter(PostgresUrl::matches)
        .map(url -> PostgresUrl.parse(url, Map.of()).address());
  }

  private static List<String> namedFiles(Config config) {
    Stream<String> ofSources =
        Stream.of("mycelium.sources", "mycelium.witnesses")
            .filter(config::hasPath)
            .flatMap(path -> config.getList(path).stream())
            .flatMap(
                source ->
                    source instanceof ConfigObject object
                        ? Stream.of("ca", "login", "proxy-login")
                            .filter(object::containsKey)
                            .map(object.toConfig()::getString)
                        : Stream.empty());
    return Stream.concat(
            ofSources,
            Stream.of(CASSANDRA + ".tls.authorities")
                .filter(config::hasPath)
                .map(config::getString))
        .filter(file -> !file.isEmpty())
        .toList();
  }

  /** Writes the settings into the directory of the joining machine, readable by its owner only. */
  void install(Path root) throws IOException {
    String text = config;
    Path folder = root.resolve(FleetDirectory.FLEET_FILES);
    Map<String, Path> copies = new HashMap<>();
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      PrivateFiles.createDirectories(folder);
      Path copy = folder.resolve("file-" + (copies.size() + 1));
      copies.put(file.getKey(), copy);
      DurableFile.replace(copy, file.getValue(), DurableFile.OWNER_ONLY);
      text =
          text.replace(
              ConfigUtil.quoteString(file.getKey()), ConfigUtil.quoteString(copy.toString()));
    }
    String header =
        "# The fleet's settings when this machine joined. mycelium.conf overrides them.\n";
    DurableFile.replace(
        root.resolve(FleetDirectory.FLEET_SETTINGS),
        (header + text).getBytes(StandardCharsets.UTF_8),
        DurableFile.OWNER_ONLY);
    if (journal.isEmpty()) {
      return;
    }
    PrivateFiles.createDirectories(root.resolve("journal"));
    location(root, copies).write(root.resolve("journal").resolve(JournalServer.CONNECTION_FILE));
  }

  private JournalLocation location(Path root, Map<String, Path> copies) {
    PostgresAddress address = postgres(journal).orElse(null);
    if (address != null) {
      return new PostgresSettings(
          address.authorities().map(copies::get).map(address::withAuthorities).orElse(address),
          password);
    }
    Config cassandra =
        OperatorFile.read(root.resolve(FleetDirectory.OPERATOR_FILE)).getConfig(CASSANDRA);
    return CassandraSettings.from(CassandraAddress.parse(journal), cassandra, root, password);
  }

  @Override
  public String toString() {
    return "FleetSettings[" + journal + "]";
  }
}
