package io.mycelium.benchmarks.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The resources that all processes of a measured system have used so far.
 *
 * @param processorSeconds by the kind of process, such as node and warden
 * @param diskBytes written to the block device of the system's folder by anybody, or by these
 *     processes if the file system has no single device
 */
public record ServerUsage(
    SortedMap<String, Double> processorSeconds, double residentBytes, double diskBytes) {
  private static final int SECTOR_BYTES = 512;
  private static final int SECTORS_WRITTEN = 6;

  /** Reads the usage of these process ids, by kind, whose files are in this folder. */
  public static ServerUsage read(Map<String, List<Long>> processes, Path folder)
      throws IOException {
    SortedMap<String, Double> seconds = new TreeMap<>();
    double resident = 0;
    double stored = 0;
    for (Map.Entry<String, List<Long>> kind : processes.entrySet()) {
      ProcessUsage mean = ProcessUsage.mean(kind.getValue());
      int count = kind.getValue().size();
      seconds.put(kind.getKey(), count * mean.processorSeconds());
      resident += count * mean.residentBytes();
      stored += count * mean.storedBytes();
    }
    Path counters = deviceCounters(folder);
    return new ServerUsage(
        seconds, resident, Files.exists(counters) ? bytesWritten(counters) : stored);
  }

  private static Path deviceCounters(Path folder) throws IOException {
    long device = (Long) Files.getAttribute(folder, "unix:dev");
    long major = (device >> 8) & 0xfff;
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    return Path.of("/sys/dev/block/" + major + ":" + minor, "stat");
  }

  private static double bytesWritten(Path counters) throws IOException {
    String[] fields = Files.readString(counters).strip().split("\\s+", -1);
    return SECTOR_BYTES * Double.parseDouble(fields[SECTORS_WRITTEN]);
  }

  /** The processor time and disk bytes since an earlier reading, and the memory of this one. */
  public ServerUsage since(ServerUsage earlier) {
    SortedMap<String, Double> seconds = new TreeMap<>(processorSeconds);
    earlier.processorSeconds.forEach((kind, before) -> seconds.merge(kind, -before, Double::sum));
    return new ServerUsage(seconds, residentBytes, diskBytes - earlier.diskBytes);
  }

  public double totalSeconds() {
    return processorSeconds.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
