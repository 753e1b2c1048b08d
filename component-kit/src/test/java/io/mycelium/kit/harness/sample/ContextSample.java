package io.mycelium.kit.harness.sample;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.Endpoints;
import io.mycelium.api.HttpRoutes;
import io.mycelium.api.Identity;
import io.mycelium.api.NodeId;
import io.mycelium.api.Processes;
import io.mycelium.api.TaskContext;
import io.mycelium.api.TaskId;
import io.mycelium.api.Tasks;
import io.mycelium.api.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** Uses messaging, HTTP, secrets, audit, identity, endpoints, tasks and the output of programs. */
public final class ContextSample implements Component {
  private static final int BLOCK_BYTES = 100_000;

  private final List<String> received = new CopyOnWriteArrayList<>();

  @SuppressWarnings("NullAway.Init")
  private volatile ComponentContext context;

  /** For the node. */
  public ContextSample() {}

  @Override
  public void start(ComponentContext lent) {
    context = lent;
    lent.messaging()
        .onMessage((from, message) -> received.add(from.value().substring(0, 2) + text(message)));
    lent.messaging().onStream(this::serve);
    lent.secrets().onChange(name -> received.add(name + "=" + secret(name)));
    HttpRoutes http = lent.http();
    http.route(
        "GET",
        "/hello",
        request ->
            new HttpRoutes.Response(
                200, "text/plain", bytes(request.principal() + request.query())));
    http.route(
        "POST",
        "/fail",
        _ -> {
          throw new IllegalStateException("no luck");
        });
    http.route(
        "PUT",
        "/count",
        request ->
            new HttpRoutes.Response(
                200, "text/plain", bytes("" + request.body().readAllBytes().length)));
    http.serve(
        "PUT",
        "/echo/{name}",
        HttpRoutes.Role.ADMIN,
        exchange -> {
          String seen = exchange.pathValues() + " " + exchange.headers().keySet();
          OutputStream out = exchange.respond(201, Map.of("X-Seen", seen, "Set-Cookie", "a=b"));
          exchange.request().body().transferTo(out);
        });
    http.serve(
        "GET",
        "/half",
        HttpRoutes.Role.VIEWER,
        exchange -> {
          exchange.respond(200, Map.of()).write(new byte[BLOCK_BYTES]);
          throw new IllegalStateException("no second half");
        });
  }

  private void serve(NodeId from, String name, ByteChannel stream) throws IOException {
    switch (name) {
      case "echo" -> Channels.newInputStream(stream).transferTo(Channels.newOutputStream(stream));
      case "bye" -> stream.write(ByteBuffer.wrap(bytes("bye")));
      case "deaf" -> {
        try {
          new CountDownLatch(1).await();
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        }
      }
      default -> throw new IOException("unknown stream");
    }
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    Map<String, @Nullable Object> input = Json.object(task.input());
    String name = String.valueOf(input.get("name"));
    NodeId node = input.get("node") instanceof String id ? new NodeId(id) : context.node();
    Object result =
        switch (task.operation()) {
          case "send" -> send(node);
          case "received" -> received;
          case "echo" -> echo(node);
          case "read" -> read(node, name);
          case "flood" -> flood(node);
          case "secret" -> secret(name);
          case "append" -> context.audit().append(name, 1, bytes("event"));
          case "events" -> events(Long.parseLong(name));
          case "sign" -> HexFormat.of().formatHex(context.identity().sign(bytes("vote")));
          case "verify" ->
              context.identity().verify(node, bytes("vote"), HexFormat.of().parseHex(name));
          case "listen" -> listen();
          case "connect" -> connect(node);
          case "pose" ->
              context.identity().tls().nodeOf(context.identity().certificates().getFirst());
          case "submit" ->
              context
                  .tasks()
                  .submit(
                      Tasks.Spec.of(name, task.task(), context.component(), "where", new byte[0])
                          .notOn(context.node()));
          case "await" -> status(context.tasks().await(name, Duration.ofSeconds(25)));
          case "cancel" -> {
            context.tasks().cancel(name);
            yield status(context.tasks().await(name, Duration.ZERO));
          }
          case "where" -> context.node();
          case "quotas" -> context.data().quotaBytes() + " " + context.scratch().quotaBytes();
          case "print" -> print(task.task());
          case "hold" -> {
            task.log("holds");
            yield task.awaitCancelled(Duration.ofMinutes(10));
          }
          default -> throw new IllegalArgumentException("unknown: " + task.operation());
        };
    return bytes(result.toString());
  }

  private String send(NodeId node) throws IOException {
    for (int i = 0; i < 50; i++) {
      context.messaging().send(node, bytes(i == 0 ? "" : ":" + i));
    }
    return "sent";
  }

  /** Sends more than any buffer holds, while it reads the same bytes back. */
  private boolean echo(NodeId node) throws Exception {
    byte[] sent = new byte[40 * BLOCK_BYTES];
    new SplittableRandom(1).nextBytes(sent);
    try (ByteChannel stream = context.messaging().open(node, "echo")) {
      var written = context.executor().submit(() -> stream.write(ByteBuffer.wrap(sent)));
      byte[] back = Channels.newInputStream(stream).readNBytes(sent.length);
      return written.get() == sent.length && MessageDigest.isEqual(sent, back);
    }
  }

  private String read(NodeId node, String name) throws IOException {
    try (ByteChannel stream = context.messaging().open(node, name)) {
      return text(Channels.newInputStream(stream).readAllBytes());
    }
  }

  private String flood(NodeId node) throws IOException {
    try (ByteChannel stream = context.messaging().open(node, "deaf", Duration.ofMillis(100))) {
      for (int i = 0; i < 1000; i++) {
        stream.write(ByteBuffer.allocate(BLOCK_BYTES));
      }
      return "there was no flow control";
    }
  }

  /** Backwards, since a node refuses a result that has a secret. */
  private String secret(String name) {
    return context
        .secrets()
        .read(name)
        .map(value -> new StringBuilder(text(value)).reverse().toString())
        .orElse("none");
  }

  private List<String> events(long after) {
    return context.audit().read(after).stream()
        .map(
            entry ->
                "%d %s %d %s"
                    .formatted(entry.cursor(), entry.type(), entry.number(), text(entry.event())))
        .toList();
  }

  /** Tells one client, over mutual TLS, which node it is. */
  private int listen() throws IOException {
    Identity.Tls tls = context.identity().tls();
    Endpoints.Address own = context.endpoints().reserve("raft");
    SSLServerSocket server =
        (SSLServerSocket)
            tls.context()
                .getServerSocketFactory()
                .createServerSocket(own.port(), 1, InetAddress.getByName(own.host()));
    server.setNeedClientAuth(true);
    var _ =
        context
            .executor()
            .submit(
                () -> {
                  try (server;
                      SSLSocket socket = (SSLSocket) server.accept()) {
                    socket.getOutputStream().write(bytes(peer(socket).value()));
                    return true;
                  }
                });
    return own.port();
  }

  private String connect(NodeId node) throws Exception {
    Endpoints.Address other = context.endpoints().find(node, "raft").orElseThrow();
    SSLContext tls = context.identity().tls().context();
    try (SSLSocket socket =
        (SSLSocket) tls.getSocketFactory().createSocket(other.host(), other.port())) {
      return text(socket.getInputStream().readAllBytes()) + " " + peer(socket);
    }
  }

  private NodeId peer(SSLSocket socket) throws IOException, CertificateException {
    return context
        .identity()
        .tls()
        .nodeOf((X509Certificate) socket.getSession().getPeerCertificates()[0]);
  }

  private static String status(Tasks.Status status) {
    return status.state() + " " + text(status.result());
  }

  private String print(TaskId task) throws Exception {
    Path folder = context.data().path();
    Path out = folder.resolve("out $(x)");
    Path errors = folder.resolve("errors");
    List<String> command = List.of("/bin/sh", "-c", "echo one; echo two >&2; exit 3");
    Processes.Child child =
        context
            .processes()
            .start(new Processes.Spec(task, command, Map.of(), folder, 64L << 20), out, errors);
    return child.exit().toCompletableFuture().get()
        + " "
        + Files.readString(out)
        + "errors: "
        + Files.readString(errors);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, UTF_8);
  }
}
