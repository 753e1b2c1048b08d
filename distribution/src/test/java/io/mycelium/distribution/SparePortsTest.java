package io.mycelium.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SparePortsTest {
  @Test
  void next_givesEachPortOnce_belowThoseOfTheKernel() throws IOException {
    List<Integer> ports = IntStream.range(0, 300).mapToObj(_ -> SparePorts.next()).toList();

    assertThat(ports).doesNotHaveDuplicates().allMatch(port -> port + 1 < 32_768);
    try (ServerSocket server =
        new ServerSocket(ports.getFirst(), 1, InetAddress.getLoopbackAddress())) {
      assertThat(server.isBound()).isTrue();
    }
  }
}
