import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;

/** Stands in for the sidecar node-driver-registrar: tells the kubelet where the driver listens. */
public class Registrar implements MethodDescriptor.Marshaller<String> {
  public static void main(String[] arguments) throws Exception {
    String driver = "csi.mycelium.io";
    String info =
        field(1, "CSIPlugin")
            + field(2, driver)
            + field(3, "/var/lib/kubelet/plugins/" + driver + "/csi.sock")
            + field(4, "1.0.0");
    var service = ServerServiceDefinition.builder("pluginregistration.Registration");
    answer(service, "GetInfo", info);
    answer(service, "NotifyRegistrationStatus", "");
    var loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    NettyServerBuilder.forAddress(
            UnixDomainSocketAddress.of("/var/lib/kubelet/plugins_registry/" + driver + "-reg.sock"))
        .channelType(NioServerDomainSocketChannel.class)
        .bossEventLoopGroup(loop)
        .workerEventLoopGroup(loop)
        .addService(service.build())
        .build()
        .start()
        .awaitTermination();
  }

  /** A short text as a field of Protobuf. */
  static String field(int number, String text) {
    return "" + (char) (number << 3 | 2) + (char) text.length() + text;
  }

  static void answer(ServerServiceDefinition.Builder service, String method, String answer) {
    service.addMethod(
        MethodDescriptor.newBuilder(new Registrar(), new Registrar())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("pluginregistration.Registration/" + method)
            .build(),
        ServerCalls.asyncUnaryCall(
            (_, out) -> {
              out.onNext(answer);
              out.onCompleted();
            }));
  }

  @Override
  public InputStream stream(String message) {
    return new ByteArrayInputStream(message.getBytes(UTF_8));
  }

  @Override
  public String parse(InputStream request) {
    return "";
  }
}
