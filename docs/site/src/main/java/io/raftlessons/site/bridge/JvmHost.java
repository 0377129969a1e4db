package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.*;

import io.raftlessons.site.interpreter.Host;
import io.raftlessons.site.interpreter.Library;
import io.raftlessons.site.interpreter.Slots;
import io.raftlessons.site.interpreter.StudentClass;
import io.raftlessons.site.interpreter.StudentObject;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.ClassNode;

/**
 * Connects the interpreter with the library on a JVM, so that tests can find the interpreter's bugs
 * without a build of TeaVM. This host calls the library through method handles, and defines a shell
 * of its own for each student's class. Unlike in a browser, such a shell cannot override a
 * package-private method.
 */
final class JvmHost extends ClassLoader implements Host {
  /** Creates hosts that share the calls of one API. */
  static final class Factory implements Supplier<Host> {
    private final List<Call> calls;
    private final Library library;
    private final ShellWriter shells;
    private final Map<Call, MethodHandle> handles = new ConcurrentHashMap<>();

    Factory(CallTable table) {
      calls = table.calls();
      library = new Library(table.text());
      shells = new ShellWriter(table);
    }

    @Override
    public Host get() {
      return new JvmHost(this);
    }
  }

  /** The static field in which the class of an enum holds its {@link StudentClass}. */
  private static final String ENUM_FIELD = "studentClass";

  private final Factory shared;

  /** The constructors of the student's classes, by class name and descriptor. */
  private final Map<String, MethodHandle> constructors = new HashMap<>();

  private JvmHost(Factory shared) {
    super(JvmHost.class.getClassLoader());
    this.shared = shared;
  }

  @Override
  public Library library() {
    return shared.library;
  }

  @Override
  public void call(int number, int[] ints, Object[] refs, int at) {
    Call call = shared.calls.get(number);
    List<Type> parameters = call.parameters();
    Object[] arguments = new Object[parameters.size()];
    int slot = at + call.skippedSlots();
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = Slots.read(parameters.get(i), ints, refs, slot);
      slot += parameters.get(i).getSize();
    }
    MethodHandle handle =
        call.kind() == Call.Kind.SHELL
            ? constructor(((StudentObject) refs[at]).type().hostClass(), call.descriptor())
            : shared.handles.computeIfAbsent(call, JvmHost::handle);
    Object result = JvmHost.<RuntimeException>invoke(handle, arguments);
    if (Slots.holdsInt(call.result())) {
      ints[at] = Slots.toInt(result);
    } else if (call.result().getSort() != Type.VOID) {
      refs[at] = result;
    }
  }

  /** Invokes a method handle, and rethrows its exception unchanged, even a checked one. */
  @SuppressWarnings("unchecked")
  private static <T extends Throwable> Object invoke(MethodHandle handle, Object[] arguments)
      throws T {
    try {
      return handle.invokeWithArguments(arguments);
    } catch (Throwable failure) {
      throw (T) failure;
    }
  }

  private MethodHandle constructor(Class<?> shell, String descriptor) {
    return constructors.computeIfAbsent(
        shell.getName() + descriptor,
        key -> {
          try {
            return MethodHandles.publicLookup()
                .findConstructor(shell, methodType(ShellWriter.constructorFor(descriptor)));
          } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private static MethodHandle handle(Call call) {
    Class<?> owner = CallTable.load(call.owner());
    String name = call.name();
    String descriptor = call.descriptor();
    try {
      MethodHandles.Lookup lookup = lookupIn(owner);
      MethodHandle handle =
          switch (call.kind()) {
            case LITERAL -> MethodHandles.constant(Class.class, owner);
            case STATIC -> lookup.findStatic(owner, name, methodType(descriptor));
            case VIRTUAL -> lookup.findVirtual(owner, name, methodType(descriptor));
            case CONSTRUCTOR, SHELL -> lookup.findConstructor(owner, methodType(descriptor));
            case GET_STATIC -> lookup.findStaticGetter(owner, name, fieldType(descriptor));
            case GET -> lookup.findGetter(owner, name, fieldType(descriptor));
            case PUT_STATIC -> lookup.findStaticSetter(owner, name, fieldType(descriptor));
            case PUT -> lookup.findSetter(owner, name, fieldType(descriptor));
          };
      return handle.asFixedArity();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot link " + call, e);
    }
  }

  private static MethodHandles.Lookup lookupIn(Class<?> type) throws IllegalAccessException {
    return type.getName().startsWith("java.")
        ? MethodHandles.publicLookup()
        : MethodHandles.privateLookupIn(type, MethodHandles.lookup());
  }

  private static MethodType methodType(String descriptor) {
    return MethodType.fromMethodDescriptorString(descriptor, JvmHost.class.getClassLoader());
  }

  private static Class<?> fieldType(String descriptor) {
    return methodType("()" + descriptor).returnType();
  }

  @Override
  public Class<?> define(StudentClass type) {
    String name = type.binaryName().replace('.', '/');
    ClassNode node =
        type.isInterface()
            ? emptyInterface(name, type)
            : shared.shells.write(name, type.superclass(), type.interfaces());
    if (name.contains("$")) {
      // The class is declared local, so that getSimpleName need not load its enclosing class.
      node.visitOuterClass("java/lang/Object", null, null);
      String simpleName = type.simpleName();
      node.visitInnerClass(name, null, simpleName.isEmpty() ? null : simpleName, node.access);
    }
    if (type.isEnum()) {
      addValues(node);
    }
    byte[] bytes = Bytecode.toBytes(node);
    Class<?> defined = defineClass(type.binaryName(), bytes, 0, bytes.length);
    if (type.isEnum()) {
      try {
        defined.getField(ENUM_FIELD).set(null, type);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }
    return defined;
  }

  /** Adds the method {@code values}, through which the JDK finds the constants of an enum. */
  private static void addValues(ClassNode node) {
    Type source = Type.getType(StudentClass.class);
    node.access |= ACC_ENUM;
    node.innerClasses.forEach(inner -> inner.access |= ACC_ENUM);
    node.visitField(ACC_PUBLIC | ACC_STATIC, ENUM_FIELD, source.getDescriptor(), null, null);
    GeneratorAdapter code =
        Bytecode.addMethod(node, ACC_PUBLIC | ACC_STATIC, "values", "()Ljava/lang/Object;");
    code.getStatic(Type.getObjectType(node.name), ENUM_FIELD, source);
    code.invokeVirtual(source, Method.getMethod("Object enumConstants()"));
    code.returnValue();
    code.endMethod();
  }

  private static ClassNode emptyInterface(String name, StudentClass type) {
    ClassNode node = new ClassNode();
    node.visit(
        V17, ACC_PUBLIC | ACC_INTERFACE | ACC_ABSTRACT, name, null, "java/lang/Object", null);
    type.interfaces().forEach(each -> node.interfaces.add(Type.getInternalName(each)));
    return node;
  }
}
