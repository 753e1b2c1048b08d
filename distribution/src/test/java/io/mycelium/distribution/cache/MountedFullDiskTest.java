package io.mycelium.distribution.cache;

import io.mycelium.distribution.SmallDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The same on a real file system of 8 MB, which fills up in the middle of a download. */
@Tag("disks")
class MountedFullDiskTest extends FullDiskTest {
  @Override
  SmallDisk diskAt(Path folder) throws IOException {
    return SmallDisk.at(folder);
  }
}
