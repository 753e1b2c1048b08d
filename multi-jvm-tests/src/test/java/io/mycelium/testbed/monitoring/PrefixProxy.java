package io.mycelium.testbed.monitoring;

import io.mycelium.testbed.TestPrograms;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** nginx in front of a node, below the path {@code /fleet/}, as the manual configures it. */
final class PrefixProxy {
  private PrefixProxy() {}

  static Process start(Path folder, int port, URI node) throws IOException {
    String text =
        """
        daemon off; master_process off; pid nginx.pid; events {}
        http {
          access_log off;
          server {
            listen 127.0.0.1:%d;
            location /fleet/ { proxy_pass %s; proxy_set_header Host 127.0.0.1; proxy_buffering off; }
          }
        }
        """
            .formatted(port, node.resolve("/"));
    Path config = Files.writeString(folder.resolve("nginx.conf"), text);
    return TestPrograms.builder(
            List.of("nginx", "-e", "stderr", "-p", folder.toString(), "-c", config.toString()))
        .start();
  }
}
