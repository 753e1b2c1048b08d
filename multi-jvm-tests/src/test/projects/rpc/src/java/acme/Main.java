package acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Scanner;
import org.slf4j.LoggerFactory;

/** Sends a text to its own gRPC server, which answers in upper case. */
public final class Main implements Component, MethodDescriptor.Marshaller<String> {
  private final MethodDescriptor<String, String> method =
      MethodDescriptor.newBuilder(this, this)
          .setFullMethodName("Text/Upper")
          .setType(MethodDescriptor.MethodType.UNARY)
          .build();

  @Override
  public void start(ComponentContext context) {}

  @Override
  public byte[] run(TaskContext task) throws Exception {
    LoggerFactory.getLogger(Main.class).warn("shouting through {}", "SLF4J");
    Server server = serve();
    ManagedChannel client =
        ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
    try {
      String text = (String) Json.object(task.input()).get("text");
      return Json.bytes(
          Map.of("text", ClientCalls.blockingUnaryCall(client, method, CallOptions.DEFAULT, text)));
    } finally {
      client.shutdownNow();
      server.shutdownNow().awaitTermination();
    }
  }

  private Server serve() throws Exception {
    ServerCalls.UnaryMethod<String, String> upper =
        (text, reply) -> {
          reply.onNext(text.toUpperCase(Locale.ROOT));
          reply.onCompleted();
        };
    return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
        .addService(
            ServerServiceDefinition.builder("Text")
                .addMethod(method, ServerCalls.asyncUnaryCall(upper))
                .build())
        .build()
        .start();
  }

  @Override
  public InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  @Override
  public String parse(InputStream bytes) {
    return new Scanner(bytes, UTF_8).nextLine();
  }
}
