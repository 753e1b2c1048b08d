package example.application;

import example.contract.Page;
import example.contract.Renderer;
import io.mycelium.host.ComponentHost;
import io.mycelium.host.Lease;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** The first request fetches and loads the renderer, and a pause of 30 seconds unloads it. */
@RestController
class Pages {
  private final ComponentHost host;

  Pages(ComponentHost host) {
    this.host = host;
  }

  @PostMapping("/pages")
  Page render(@RequestBody String markdown) {
    try (Lease<Renderer> lease = host.acquire("renderer", "^1.0", Renderer.class)) {
      return lease.service().render(markdown);
    }
  }
}
