package io.mycelium.actors.agent.fetch;

import io.mycelium.runtime.fetch.Bundles;
import io.mycelium.runtime.lifecycle.Download;

/** For those who only want the bundle. */
final class SilentProgress implements Bundles.Progress {
  @Override
  public void downloading(Download download) {}

  @Override
  public void verifying() {}
}
