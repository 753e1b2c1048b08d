package io.mycelium.storage.csi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.mycelium.kit.harness.ComponentHarness;
import io.mycelium.kit.harness.HarnessTask;
import io.mycelium.storage.csi.Csi.CapacityRange;
import io.mycelium.storage.csi.Csi.ControllerExpandVolumeRequest;
import io.mycelium.storage.csi.Csi.CreateSnapshotRequest;
import io.mycelium.storage.csi.Csi.CreateVolumeRequest;
import io.mycelium.storage.csi.Csi.CreateVolumeResponse;
import io.mycelium.storage.csi.Csi.DeleteVolumeRequest;
import io.mycelium.storage.csi.Csi.DeleteVolumeResponse;
import io.mycelium.storage.csi.Csi.VolumeCapability;
import io.mycelium.storage.csi.Csi.VolumeCapability.AccessMode.Mode;
import io.mycelium.storage.csi.Csi.VolumeContentSource;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A driver in the harness, and a gRPC client of its socket. */
final class CsiClient implements AutoCloseable {
  static final long MIB = 1 << 20;
  static final VolumeCapability EXT4 = mounted("", Mode.SINGLE_NODE_WRITER);

  private final HarnessTask driver;
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ManagedChannel channel;

  CsiClient(ComponentHarness node, Path socket) {
    driver = node.submit("csi.serve", "{\"socket\":\"unix://%s\"}".formatted(socket));
    driver.awaitLog("serving csi.mycelium.io");
    channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .eventLoopGroup(loop)
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  static ComponentHarness harness() {
    return ComponentHarness.of("io.mycelium.storage.StorageManagement")
        .withDataQuota(4096 * MIB)
        .withUnloadLimit(Duration.ofSeconds(60));
  }

  static VolumeCapability mounted(String fileSystem, Mode mode, String... flags) {
    return VolumeCapability.newBuilder()
        .setMount(
            VolumeCapability.MountVolume.newBuilder()
                .setFsType(fileSystem)
                .addAllMountFlags(List.of(flags)))
        .setAccessMode(VolumeCapability.AccessMode.newBuilder().setMode(mode))
        .build();
  }

  static CapacityRange range(long requiredBytes, long limitBytes) {
    return CapacityRange.newBuilder()
        .setRequiredBytes(requiredBytes)
        .setLimitBytes(limitBytes)
        .build();
  }

  static CreateVolumeRequest.Builder volume(String name, long mebibytes) {
    return CreateVolumeRequest.newBuilder()
        .setName(name)
        .setCapacityRange(range(mebibytes * MIB, 0))
        .addVolumeCapabilities(EXT4);
  }

  static VolumeContentSource.Builder fromSnapshot(String id) {
    return VolumeContentSource.newBuilder()
        .setSnapshot(VolumeContentSource.SnapshotSource.newBuilder().setSnapshotId(id));
  }

  static VolumeContentSource.Builder fromVolume(String id) {
    return VolumeContentSource.newBuilder()
        .setVolume(VolumeContentSource.VolumeSource.newBuilder().setVolumeId(id));
  }

  static CreateSnapshotRequest.Builder snapshot(String volume, String name) {
    return CreateSnapshotRequest.newBuilder().setSourceVolumeId(volume).setName(name);
  }

  static ControllerExpandVolumeRequest.Builder expansion(String id, long mebibytes) {
    return ControllerExpandVolumeRequest.newBuilder()
        .setVolumeId(id)
        .setCapacityRange(range(mebibytes * MIB, 0));
  }

  static DeleteVolumeRequest.Builder deletion(String id) {
    return DeleteVolumeRequest.newBuilder().setVolumeId(id);
  }

  Csi.Volume create(CreateVolumeRequest.Builder request) {
    return call(request, CreateVolumeResponse.parser()).getVolume();
  }

  /** Calls the method that the type of the request belongs to. */
  <R extends MessageLite> R call(MessageLite.Builder request, Parser<R> response) {
    MessageLite message = request.build();
    String method = message.getClass().getSimpleName().replace("Request", "");
    String service =
        method.startsWith("Node")
            ? "Node"
            : method.matches("Probe|GetPlugin.*") ? "Identity" : "Controller";
    return ClientCalls.blockingUnaryCall(
        channel,
        MethodDescriptor.newBuilder(
                new Calls.Codec<MessageLite>(message.getParserForType()),
                new Calls.Codec<R>(response))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("csi.v1.%s/%s".formatted(service, method))
            .build(),
        CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES),
        message);
  }

  /** Makes each call twice, since every method must be idempotent. */
  void twice(MessageLite.Builder... requests) {
    for (MessageLite.Builder request : requests) {
      assertThat(call(request, DeleteVolumeResponse.parser()).toByteString())
          .isEqualTo(call(request, DeleteVolumeResponse.parser()).toByteString());
    }
  }

  /** Expects a code, and returns the message. */
  String refuses(Status.Code code, MessageLite.Builder request) {
    Status status = Status.OK;
    try {
      call(request, DeleteVolumeResponse.parser());
    } catch (StatusRuntimeException e) {
      status = e.getStatus();
    }
    assertThat(status.getCode()).as("%s for %s", status, request.build()).isEqualTo(code);
    return String.valueOf(status.getDescription());
  }

  @Override
  public void close() {
    channel.shutdownNow();
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    driver.cancel();
    var _ = driver.outcome();
  }
}
