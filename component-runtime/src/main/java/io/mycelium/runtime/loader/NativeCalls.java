package io.mycelium.runtime.loader;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Rewrites {@code System.load(path)} and {@code Runtime.load(path)} so that the path first passes
 * through the class's loader, which must be a {@link UnaryOperator}. The JDK has a hook for {@code
 * loadLibrary} but none for {@code load}. The call stays in its class, because the JDK binds a
 * library to the loader of the caller.
 */
final class NativeCalls {
  /** The constant pool entry of the method's name: tag, length and text. */
  private static final String LOAD = "\1\0\4load";

  private static final Set<String> OWNERS = Set.of("java/lang/System", "java/lang/Runtime");
  private static final ClassDesc OPERATOR = ClassDesc.of(UnaryOperator.class.getName());
  private static final ClassDesc LOADER = ClassDesc.of(ClassLoader.class.getName());

  private NativeCalls() {}

  /** Returns the same bytes for a class without such a call. */
  static byte[] redirect(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    if (!text.contains(LOAD) || OWNERS.stream().noneMatch(text::contains)) {
      return bytes;
    }
    try {
      // Computing stack maps would load classes. The old ones stay valid and are copied.
      ClassFile files = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);
      ClassModel type = files.parse(bytes);
      // Older class files can't load a class constant.
      if (type.majorVersion() < ClassFile.JAVA_5_VERSION
          || type.methods().stream().noneMatch(NativeCalls::loads)) {
        return bytes;
      }
      return files.transformClass(type, transform(type.thisClass().asSymbol()));
    } catch (IllegalArgumentException malformed) {
      // The JVM reports the fault when it defines the class.
      return bytes;
    }
  }

  private static ClassTransform transform(ClassDesc self) {
    return ClassTransform.transformingMethods(
        NativeCalls::loads,
        (method, element) -> {
          if (element instanceof CodeModel code) {
            method.withCode(to -> copy(code, self, to));
          } else {
            method.with(element);
          }
        });
  }

  private static void copy(CodeModel code, ClassDesc self, CodeBuilder to) {
    for (CodeElement element : code) {
      if (isLoad(element)) {
        to.ldc(self)
            .invokevirtual(CD_Class, "getClassLoader", MethodTypeDesc.of(LOADER))
            .checkcast(OPERATOR)
            .swap()
            .invokeinterface(OPERATOR, "apply", MethodTypeDesc.of(CD_Object, CD_Object))
            .checkcast(CD_String);
      }
      to.with(element);
    }
    code.findAttribute(Attributes.stackMapTable())
        .ifPresent(frames -> to.with(StackMapTableAttribute.of(frames.entries())));
  }

  private static boolean loads(MethodModel method) {
    return method.code().stream().flatMap(CodeModel::elementStream).anyMatch(NativeCalls::isLoad);
  }

  private static boolean isLoad(CodeElement element) {
    return element instanceof InvokeInstruction call
        && call.name().equalsString("load")
        && OWNERS.contains(call.owner().asInternalName());
  }
}
