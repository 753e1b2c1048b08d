package io.mycelium.distribution.bundle;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mycelium.distribution.Digest;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The content of a program's folder, by paths from its top.
 *
 * @param files each path with the file to take it from
 * @param executables the files that have the executable bit
 * @param links the target of each link as a path from the top, or {@code .} for the top itself
 */
public record ProgramTree(
    Map<String, Path> files, Set<String> executables, Map<String, String> links) {

  /** Lists the folder into which a node has unpacked a program. */
  public static ProgramTree unpackedIn(Path folder) throws IOException {
    Path top = folder.toRealPath();
    ProgramTree tree = new ProgramTree(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());
    try (Stream<Path> found = Files.find(top, Integer.MAX_VALUE, (_, is) -> !is.isDirectory())) {
      for (Path file : found.toList()) {
        String path = top.relativize(file).toString();
        if (Files.isSymbolicLink(file)) {
          Path target = file.resolveSibling(Files.readSymbolicLink(file)).normalize();
          tree.links.put(path, target.equals(top) ? "." : top.relativize(target).toString());
        } else {
          tree.files.put(path, file);
          if (Files.getPosixFilePermissions(file, NOFOLLOW_LINKS)
              .contains(PosixFilePermission.OWNER_EXECUTE)) {
            tree.executables.add(path);
          }
        }
      }
    }
    return tree;
  }

  /** Whether a path is one of these, or lies in one of them. */
  public static boolean isAmong(String path, List<String> paths) {
    return paths.stream()
        .anyMatch(
            each ->
                path.startsWith(each)
                    && (path.length() == each.length() || path.charAt(each.length()) == '/'));
  }

  /** The part of the tree with these files, links and folders. */
  public ProgramTree only(List<String> paths) {
    ProgramTree part =
        new ProgramTree(new TreeMap<>(files), new TreeSet<>(executables), new TreeMap<>(links));
    Stream.of(part.files.keySet(), part.executables, part.links.keySet())
        .forEach(each -> each.removeIf(path -> !isAmong(path, paths)));
    return part;
  }

  /**
   * A digest of the paths, contents, executable bits and links; reads all files. INVARIANT:
   * manifests hold it, so its encoding never changes.
   */
  public Digest digest() throws IOException {
    MessageDigest sha = Digest.sha256();
    try (DataOutputStream out =
        new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), sha))) {
      for (Map.Entry<String, Path> file : new TreeMap<>(files).entrySet()) {
        long length = Files.size(file.getValue());
        out.write(Pack.FILE);
        Pack.writeText(out, file.getKey());
        out.writeBoolean(executables.contains(file.getKey()));
        out.writeLong(length);
        BundleWriter.copy(file.getValue(), length, (bytes, count) -> out.write(bytes, 0, count));
      }
      for (Map.Entry<String, String> link : new TreeMap<>(links).entrySet()) {
        out.write(Pack.LINK);
        Pack.writeText(out, link.getKey());
        Pack.writeText(out, link.getValue());
      }
    }
    return Digest.ofRaw(sha.digest());
  }

  /** Makes the links in a folder that has the tree's files. */
  public void linkIn(Path folder) throws IOException {
    for (Map.Entry<String, String> link : links.entrySet()) {
      Path file = folder.resolve(link.getKey());
      Files.createDirectories(file.resolveSibling(""));
      Program.link(file, folder.resolve(link.getValue()).normalize());
    }
  }
}
