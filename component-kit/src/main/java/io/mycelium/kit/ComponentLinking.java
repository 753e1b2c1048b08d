package io.mycelium.kit;

import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.layer.LoadCheck;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;

/** Finds at build time the classes that a node would miss, or would find in two jars. */
final class ComponentLinking {
  private static final String REMEDY =
      "a dependency with the scope 'provided' or 'system' is not bundled, so give it the scope"
          + " 'compile'";

  private ComponentLinking() {}

  /** Refuses a main class that a node can't load or run, and returns warnings about the rest. */
  static List<String> check(ComponentJars jars, String mainClass) throws IOException {
    Map<String, String> users = users(jars.own(), mainClass);
    List<String> missing;
    try {
      missing =
          LoadCheck.missingClasses(jars.own().name(), jars.paths(), mainClass, users.keySet());
    } catch (LoadException e) {
      String message = String.valueOf(e.getMessage());
      throw new KitException(
          message.contains("NoClassDefFoundError") ? message + ": " + REMEDY : message, e);
    }
    List<String> warnings = new ArrayList<>(duplicates(jars.all()));
    for (String name : missing) {
      // A module has declared its optional dependencies with 'requires static'.
      if (mainClass.equals(users.get(name)) && !jars.own().isExplicitModule()) {
        throw new KitException(
            "%s uses %s, which can't be loaded from the bundle: %s"
                .formatted(mainClass, name, REMEDY));
      }
    }
    if (!missing.isEmpty()) {
      warnings.add(
          "%d classes can't be loaded from the bundle, such as %s, which %s uses: %s"
              .formatted(
                  missing.size(), missing.getFirst(), users.get(missing.getFirst()), REMEDY));
    }
    return warnings;
  }

  /** Maps each external class that the jar uses to one user, preferably the main class. */
  private static Map<String, String> users(JarContent own, String mainClass) throws IOException {
    Map<String, String> users = new TreeMap<>();
    List<String> names = new ArrayList<>(own.classes().keySet());
    names.addFirst(mainClass);
    try (JarFile jar = JarContent.open(own.file())) {
      for (String name : names) {
        try (InputStream in =
            jar.getInputStream(jar.getJarEntry(name.replace('.', '/') + ".class"))) {
          for (ClassEntry used : used(ClassFile.of().parse(in.readAllBytes()))) {
            users.putIfAbsent(used.asInternalName().replace('/', '.'), name);
          }
        }
      }
    }
    users.keySet().removeIf(name -> name.startsWith("[") || own.classes().containsKey(name));
    return users;
  }

  private static List<ClassEntry> used(ClassModel type) {
    List<ClassEntry> used = new ArrayList<>(type.interfaces());
    type.superclass().ifPresent(used::add);
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof MemberRefEntry member) {
        used.add(member.owner());
      }
    }
    return used;
  }

  /** One line for each pair of jars that have different classes of one name. */
  private static List<String> duplicates(List<JarContent> jars) {
    Map<String, JarContent> first = new HashMap<>();
    List<String> warnings = new ArrayList<>();
    for (JarContent jar : jars) {
      Map<String, List<String>> hiddenBy = new LinkedHashMap<>();
      jar.classes()
          .forEach(
              (name, checksum) -> {
                JarContent earlier = first.putIfAbsent(name, jar);
                if (earlier != null && !checksum.equals(earlier.classes().get(name))) {
                  hiddenBy.computeIfAbsent(earlier.name(), _ -> new ArrayList<>()).add(name);
                }
              });
      hiddenBy.forEach(
          (earlier, names) ->
              warnings.add(
                  "%s hides %d different classes of the same name in %s, such as %s"
                      .formatted(earlier, names.size(), jar.name(), names.getFirst())));
    }
    return warnings;
  }
}
