package io.raftlessons.site.lesson.build;

import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.V1_8;

import io.raftlessons.course.Section;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.sim.SimulationSuite;
import io.raftlessons.site.lesson.LessonCode;
import io.raftlessons.site.lesson.StudentServers;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestReporter;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;

/**
 * Writes {@link LessonCode} for a lesson. The code may call tests of any package, because TeaVM
 * does not check access.
 */
final class LessonCodeWriter {
  private static final Type OBJECT = Type.getType(Object.class);
  private static final Type SELF = Type.getType(LessonCode.class);
  private static final Method NO_ARGUMENTS = Method.getMethod("void <init>()");
  private static final Method WITH_REFERENCE = Method.getMethod("void <init>(Object)");

  private final Path directory;
  private final ClassWriter code = newClass(SELF);

  LessonCodeWriter(Path directory) {
    this.directory = directory;
  }

  void write(List<TestCase> cases, LessonPlay play, List<StudentPart> parts) throws IOException {
    runCase(cases);
    creator("play", LessonPlay.class, play.getClass());
    creator(
        "simulation",
        SimulationSuite.class,
        cases.stream()
            .filter(each -> each.test().section() == Section.SIMULATION)
            .findFirst()
            .orElseThrow()
            .type());
    factory(parts);
    save(SELF, code);
  }

  private void runCase(List<TestCase> cases) {
    GeneratorAdapter method =
        staticMethod(Method.getMethod("void runCase(int, " + TestReporter.class.getName() + ")"));
    Label[] labels = Stream.generate(Label::new).limit(cases.size()).toArray(Label[]::new);
    Label unknown = new Label();
    method.loadArg(0);
    method.visitTableSwitchInsn(0, labels.length - 1, unknown, labels);
    for (int i = 0; i < labels.length; i++) {
      TestCase each = cases.get(i);
      method.mark(labels[i]);
      create(method, each.type());
      each.arguments().forEach(argument -> push(method, argument, each));
      method.invokeVirtual(Type.getType(each.type()), Method.getMethod(each.method()));
      method.returnValue();
    }
    method.mark(unknown);
    method.throwException(Type.getType(IllegalArgumentException.class), "there is no such case");
    method.endMethod();
  }

  private static void push(GeneratorAdapter method, Object argument, TestCase of) {
    if (argument instanceof TestReporter) {
      method.loadArg(1);
    } else if (argument instanceof Enum<?> constant) {
      Type type = Type.getType(constant.getDeclaringClass());
      method.getStatic(type, constant.name(), type);
    } else if (argument instanceof String || isPrimitive(argument, of)) {
      method.visitLdcInsn(argument);
    } else {
      throw new IllegalStateException(
          "the browser cannot pass " + argument + " to " + of.test().id());
    }
  }

  private static boolean isPrimitive(Object argument, TestCase of) {
    return of.method().getParameterTypes()[of.arguments().indexOf(argument)].isPrimitive();
  }

  /** Creates an object of a class, and first those of the classes around an inner class. */
  private static void create(GeneratorAdapter method, Class<?> type) {
    method.newInstance(Type.getType(type));
    method.dup();
    Class<?> outer = type.getEnclosingClass();
    if (outer == null || Modifier.isStatic(type.getModifiers())) {
      method.invokeConstructor(Type.getType(type), NO_ARGUMENTS);
    } else {
      create(method, outer);
      method.invokeConstructor(
          Type.getType(type),
          new Method("<init>", Type.VOID_TYPE, new Type[] {Type.getType(outer)}));
    }
  }

  private void creator(String name, Class<?> returned, Class<?> created) {
    GeneratorAdapter method = staticMethod(new Method(name, Type.getType(returned), new Type[0]));
    create(method, created);
    method.returnValue();
    method.endMethod();
  }

  private void factory(List<StudentPart> parts) throws IOException {
    GeneratorAdapter method = staticMethod(Method.getMethod("Object factory(Class, Object)"));
    for (StudentPart part : parts) {
      Class<?> factory = factoryOf(part);
      Type mine = writeFactory(part, factory);
      Label other = new Label();
      method.loadArg(0);
      method.push(Type.getType(factory));
      method.ifCmp(OBJECT, GeneratorAdapter.NE, other);
      method.newInstance(mine);
      method.dup();
      method.loadArg(1);
      method.invokeConstructor(mine, WITH_REFERENCE);
      method.returnValue();
      method.mark(other);
    }
    method.loadArg(1);
    method.returnValue();
    method.endMethod();
  }

  private static Class<?> factoryOf(StudentPart part) {
    try {
      return Class.forName(part.solution().replace(".Reference", ".") + "$Factory");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(part.name() + " has no factory", e);
    }
  }

  /** Writes a factory that creates the student's class, or else asks the reference's factory. */
  private Type writeFactory(StudentPart part, Class<?> factory) throws IOException {
    Type self = Type.getObjectType(SELF.getInternalName() + "Of" + part.name());
    Type parent = Type.getType(factory);
    ClassWriter type = newClass(self, parent.getInternalName());
    type.visitField(0, "reference", parent.getDescriptor(), null, null);

    GeneratorAdapter method = new GeneratorAdapter(ACC_PUBLIC, WITH_REFERENCE, null, null, type);
    method.loadThis();
    method.invokeConstructor(OBJECT, NO_ARGUMENTS);
    method.loadThis();
    method.loadArg(0);
    method.checkCast(parent);
    method.putField(self, "reference", parent);
    method.returnValue();
    method.endMethod();

    Method create =
        Method.getMethod(
            Arrays.stream(factory.getMethods())
                .filter(each -> Modifier.isAbstract(each.getModifiers()))
                .findFirst()
                .orElseThrow());
    method = new GeneratorAdapter(ACC_PUBLIC, create, null, null, type);
    Label reference = new Label();
    method.push(part.type());
    method.push(Type.getMethodDescriptor(Type.VOID_TYPE, create.getArgumentTypes()));
    method.loadArgArray();
    method.invokeStatic(
        Type.getType(StudentServers.class),
        Method.getMethod("Object create(String, String, Object[])"));
    method.dup();
    method.ifNull(reference);
    method.checkCast(create.getReturnType());
    method.returnValue();
    method.mark(reference);
    method.pop();
    method.loadThis();
    method.getField(self, "reference", parent);
    method.loadArgs();
    method.invokeInterface(parent, create);
    method.returnValue();
    method.endMethod();
    save(self, type);
    return self;
  }

  private GeneratorAdapter staticMethod(Method method) {
    return new GeneratorAdapter(ACC_PUBLIC | ACC_STATIC, method, null, null, code);
  }

  private static ClassWriter newClass(Type name, String... interfaces) {
    ClassWriter type = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.visit(V1_8, ACC_PUBLIC, name.getInternalName(), null, "java/lang/Object", interfaces);
    return type;
  }

  private void save(Type name, ClassWriter type) throws IOException {
    Path file = directory.resolve(name.getInternalName() + ".class");
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, type.toByteArray());
  }
}
