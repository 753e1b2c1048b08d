package io.mycelium.runtime.library;

import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import io.mycelium.runtime.NodeFacilities.Level;
import io.mycelium.runtime.loader.SlotLoader;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Gives a component's SLF4J a provider, unless the component has its own. */
final class Slf4jBinding {
  // By name: the process of a slot has no SLF4J on its class path to link these classes against.
  private static final String LOGGERS = "io.mycelium.runtime.library.Slf4jLoggers";
  private static final String PROVIDER = "io.mycelium.runtime.library.Slf4jProvider";

  private static final String SERVICE_OF_2 = "org.slf4j.spi.SLF4JServiceProvider";
  private static final String BINDER_OF_1 = "org.slf4j.impl.StaticLoggerBinder";

  private Slf4jBinding() {}

  static void install(SlotLoader loader, LibraryLog log)
      throws IOException, ReflectiveOperationException {
    if (own(loader, "org.slf4j.ILoggerFactory") == null) {
      return;
    }
    Class<?> service = own(loader, SERVICE_OF_2);
    if (service == null) {
      if (own(loader, BINDER_OF_1) == null) {
        defineLoggers(loader, log);
        loader.define(BINDER_OF_1, binder());
      }
    } else if (ServiceLoader.load(service, loader).stream().findAny().isEmpty()) {
      defineLoggers(loader, log);
      define(loader, PROVIDER);
      loader.addResource(
          "META-INF/services/" + SERVICE_OF_2, PROVIDER.getBytes(StandardCharsets.UTF_8));
    }
  }

  private static @Nullable Class<?> own(SlotLoader loader, String name) {
    try {
      Class<?> type = Class.forName(name, false, loader);
      return loader.equals(type.getClassLoader()) ? type : null;
    } catch (ClassNotFoundException absent) {
      return null;
    }
  }

  private static void defineLoggers(SlotLoader loader, LibraryLog log)
      throws IOException, ReflectiveOperationException {
    @SuppressWarnings("unchecked")
    var levels =
        (Map<String, BiConsumer<String, @Nullable Throwable>>)
            define(loader, LOGGERS).getField("LEVELS").get(null);
    for (Level level : List.of(Level.INFO, Level.WARN, Level.ERROR)) {
      levels.put(
          level.name().toLowerCase(Locale.ROOT), (line, thrown) -> log.write(level, line, thrown));
    }
  }

  private static Class<?> define(SlotLoader loader, String name) throws IOException {
    String file = "/" + name.replace('.', '/') + ".class";
    try (InputStream code = Slf4jBinding.class.getResourceAsStream(file)) {
      return loader.define(name, Objects.requireNonNull(code).readAllBytes());
    }
  }

  /** SLF4J 1.7 links against a class of this name with a static {@code getSingleton()}. */
  private static byte[] binder() {
    ClassDesc binder = ClassDesc.of(BINDER_OF_1);
    ClassDesc loggers = ClassDesc.of(LOGGERS);
    int publicStatic = ClassFile.ACC_PUBLIC | ClassFile.ACC_STATIC;
    return ClassFile.of()
        .build(
            binder,
            type ->
                type.withSuperclass(loggers)
                    .withMethodBody(
                        INIT_NAME,
                        MTD_void,
                        ClassFile.ACC_PUBLIC,
                        code -> code.aload(0).invokespecial(loggers, INIT_NAME, MTD_void).return_())
                    .withMethodBody(
                        "getSingleton",
                        MethodTypeDesc.of(binder),
                        publicStatic,
                        code ->
                            code.new_(binder)
                                .dup()
                                .invokespecial(binder, INIT_NAME, MTD_void)
                                .areturn()));
  }
}
