package io.mycelium.persistence.cassandra;

import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.CONNECTION_CONNECT_TIMEOUT;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.CONNECTION_MAX_REQUESTS;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.CONTROL_CONNECTION_AGREEMENT_INTERVAL;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.HEARTBEAT_INTERVAL;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.LOAD_BALANCING_POLICY_CLASS;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.METADATA_SCHEMA_REFRESHED_KEYSPACES;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.METADATA_SCHEMA_WINDOW;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_DAEMON;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_IO_SIZE;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.PREPARE_ON_ALL_NODES;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.PROTOCOL_VERSION;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.RECONNECTION_BASE_DELAY;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.RECONNECTION_MAX_DELAY;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_CONSISTENCY;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_PAGE_SIZE;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_SERIAL_CONSISTENCY;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_TIMEOUT;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.SPECULATIVE_EXECUTION_DELAY;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.SPECULATIVE_EXECUTION_MAX;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.SPECULATIVE_EXECUTION_POLICY_CLASS;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.TIMESTAMP_GENERATOR_FORCE_JAVA_CLOCK;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.auth.PlainTextAuthProviderBase;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.metadata.EndPoint;
import com.datastax.oss.driver.api.core.ssl.ProgrammaticSslEngineFactory;
import io.mycelium.distribution.source.access.Credentials;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Opens sessions of the driver, and explains why one can't be opened. */
final class Sessions {
  private static final String PATH = CassandraSettings.PATH;
  private static final int PAGE_ROWS = 500;
  private static final int MAX_REQUESTS = 16_384;

  /**
   * A statement without an answer after this time also goes to a second coordinator. An append is
   * up to five statements in a row, and the driver needs 10 s to give up a silent node.
   */
  private static final Duration SECOND_COORDINATOR_AFTER = Duration.ofMillis(200);

  private Sessions() {}

  /** Each new connection of the session asks for the password, which may have been replaced. */
  static CqlSession open(
      CassandraSettings settings,
      Duration timeout,
      List<InetSocketAddress> contactPoints,
      Supplier<String> password) {
    CqlSessionBuilder builder =
        CqlSession.builder()
            .withConfigLoader(options(settings, timeout))
            .addContactPoints(contactPoints);
    if (!settings.datacenter().isEmpty()) {
      builder.withLocalDatacenter(settings.datacenter());
    }
    if (!settings.user().isEmpty()) {
      if (settings.password().isEmpty()) {
        throw new JournalUnavailableException(
            "Cassandra user '%s' has no password; set %s or %s.password-file"
                .formatted(settings.user(), CassandraSettings.PASSWORD_VARIABLE, PATH));
      }
      builder.withAuthProvider(
          new PlainTextAuthProviderBase("") {
            @Override
            protected Credentials getCredentials(EndPoint server, String authenticator) {
              return new Credentials(settings.user().toCharArray(), password.get().toCharArray());
            }
          });
    }
    if (settings.tls()) {
      builder.withSslEngineFactory(new ProgrammaticSslEngineFactory(tls(settings), null, true));
    }
    try {
      return builder.build();
    } catch (DriverException | IllegalStateException e) {
      throw new JournalUnavailableException(explain(settings, e), e);
    }
  }

  private static DriverConfigLoader options(CassandraSettings settings, Duration timeout) {
    return DriverConfigLoader.programmaticBuilder()
        .withString(PROTOCOL_VERSION, "V5")
        .withString(LOAD_BALANCING_POLICY_CLASS, "DcInferringLoadBalancingPolicy")
        .withString(REQUEST_CONSISTENCY, "LOCAL_QUORUM")
        .withString(REQUEST_SERIAL_CONSISTENCY, "LOCAL_SERIAL")
        .withBoolean(REQUEST_DEFAULT_IDEMPOTENCE, true)
        .withDuration(REQUEST_TIMEOUT, timeout)
        .withString(SPECULATIVE_EXECUTION_POLICY_CLASS, "ConstantSpeculativeExecutionPolicy")
        .withInt(SPECULATIVE_EXECUTION_MAX, 2)
        .withDuration(SPECULATIVE_EXECUTION_DELAY, SECOND_COORDINATOR_AFTER)
        .withBoolean(PREPARE_ON_ALL_NODES, false)
        .withInt(REQUEST_PAGE_SIZE, PAGE_ROWS)
        .withInt(CONNECTION_MAX_REQUESTS, MAX_REQUESTS)
        .withDuration(CONNECTION_CONNECT_TIMEOUT, timeout)
        .withDuration(HEARTBEAT_INTERVAL, Duration.ofSeconds(5))
        .withDuration(RECONNECTION_BASE_DELAY, Duration.ofMillis(250))
        .withDuration(RECONNECTION_MAX_DELAY, Duration.ofSeconds(2))
        .withStringList(METADATA_SCHEMA_REFRESHED_KEYSPACES, List.of(settings.address().keyspace()))
        .withDuration(METADATA_SCHEMA_WINDOW, Duration.ofMillis(20))
        .withDuration(CONTROL_CONNECTION_AGREEMENT_INTERVAL, Duration.ofMillis(50))
        .withBoolean(TIMESTAMP_GENERATOR_FORCE_JAVA_CLOCK, true)
        .withBoolean(NETTY_DAEMON, true)
        .withInt(NETTY_IO_SIZE, 2)
        .withInt(NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
        .withInt(NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
        .build();
  }

  /** The contact points whose names resolve; one is enough. */
  static List<InetSocketAddress> contactPoints(CassandraAddress address) {
    List<InetSocketAddress> resolved = new ArrayList<>();
    for (String point : address.contactPoints()) {
      int colon = point.lastIndexOf(':');
      var socket =
          new InetSocketAddress(
              point.substring(0, colon), Integer.parseInt(point.substring(colon + 1)));
      if (!socket.isUnresolved()) {
        resolved.add(socket);
      }
    }
    if (resolved.isEmpty()) {
      throw new JournalUnavailableException(
          "no host name in %s can be resolved; correct the address".formatted(address));
    }
    return resolved;
  }

  private static SSLContext tls(CassandraSettings settings) {
    try {
      if (settings.authorities().isEmpty()) {
        return SSLContext.getDefault();
      }
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      byte[] pem =
          Files.readString(Path.of(settings.authorities()))
              .replace("\uFEFF", "")
              .getBytes(StandardCharsets.UTF_8);
      for (Certificate authority :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem))) {
        trusted.setCertificateEntry("authority-" + trusted.size(), authority);
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new JournalUnavailableException(
          "%s.tls.authorities must name a PEM file of certificates, but %s is none: %s"
              .formatted(PATH, settings.authorities(), e),
          e);
    }
  }

  private static String explain(CassandraSettings settings, RuntimeException failure) {
    List<Throwable> causes = new ArrayList<>();
    collect(failure, causes);
    if (isRefusedLogin(failure)) {
      return "%s %s; check %s.user, and %s or %s.password-file"
          .formatted(
              settings,
              settings.user().isEmpty()
                  ? "needs a login"
                  : "refused the password of user '%s'".formatted(settings.user()),
              PATH,
              CassandraSettings.PASSWORD_VARIABLE,
              PATH);
    }
    for (Throwable cause : causes) {
      if (cause instanceof SSLException) {
        return "TLS with %s failed (%s); check %s.tls"
            .formatted(settings, cause.getMessage(), PATH);
      }
    }
    return "no Cassandra answers at %s (%s); check the address, that Cassandra 5 runs there, and %s.tls"
        .formatted(
            String.join(", ", settings.address().contactPoints()),
            causes.stream()
                .filter(ConnectException.class::isInstance)
                .findFirst()
                .map(_ -> "connection refused")
                .orElse(causes.getLast().getMessage()),
            PATH);
  }

  static boolean isRefusedLogin(RuntimeException failure) {
    List<Throwable> causes = new ArrayList<>();
    collect(failure, causes);
    return causes.stream().anyMatch(AuthenticationException.class::isInstance);
  }

  private static void collect(@Nullable Throwable failure, List<Throwable> into) {
    if (failure == null || into.contains(failure)) {
      return;
    }
    into.add(failure);
    if (failure instanceof AllNodesFailedException all) {
      all.getAllErrors().values().forEach(errors -> errors.forEach(e -> collect(e, into)));
    }
    for (Throwable suppressed : failure.getSuppressed()) {
      collect(suppressed, into);
    }
    collect(failure.getCause(), into);
  }
}
