package io.raftlessons.course.hunt;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.DCONST_1;
import static org.objectweb.asm.Opcodes.ICONST_M1;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;

/**
 * Reads what test methods do: their calls and constants, in order. The steps of helper methods and
 * lambdas in a test class replace their calls. So the steps do not depend on names that the author
 * has chosen, on formatting, or on the descriptions of assertions.
 */
final class TestSteps {
  /** The methods of AssertJ that only describe an assertion. */
  private static final Set<String> DESCRIPTIONS =
      Set.of("as", "describedAs", "withFailMessage", "overridingErrorMessage");

  /**
   * A call or a constant.
   *
   * @param method the key in {@link #methods} of the method that is called; "" for a constant
   */
  private record Step(String text, String method) {}

  /**
   * What a test does.
   *
   * @param called the names of the other tests that it calls
   */
  record Test(List<String> steps, List<String> called) {}

  /** The superclass of each class. */
  private final Map<String, String> parents = new HashMap<>();

  /** The steps of each method, by its class, name and descriptor. */
  private final Map<String, List<Step>> methods = new HashMap<>();

  /** For the key of each test method, its name as {@code package.Class#method}. */
  private final Map<String, String> tests = new TreeMap<>();

  /** Adds a test class, or a class that is nested in one. */
  void add(byte[] classFile) {
    ClassReader reader = new ClassReader(classFile);
    String type = reader.getClassName();
    parents.put(type, reader.getSuperName());
    reader.accept(
        new ClassVisitor(ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access,
              String name,
              String descriptor,
              @Nullable String signature,
              String[] thrown) {
            return new Body(type, name, descriptor);
          }
        },
        ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
  }

  /** Returns all tests, by the name that a bug uses for a test. */
  Map<String, Test> byName() {
    Map<String, Test> all = new TreeMap<>();
    tests.forEach(
        (key, name) ->
            collect(
                key,
                new HashSet<>(),
                all.computeIfAbsent(name, none -> new Test(new ArrayList<>(), new ArrayList<>()))));
    return all;
  }

  /** Adds the steps of each method only once, which bounds the work for recursive methods. */
  private void collect(String method, Set<String> seen, Test test) {
    if (!seen.add(method)) {
      return;
    }
    for (Step step : methods.getOrDefault(method, List.of())) {
      String callee = declared(step.method());
      if (tests.containsKey(callee)) {
        test.called().add(tests.get(callee));
      }
      if (methods.containsKey(callee)) {
        collect(callee, seen, test);
      } else {
        test.steps().add(step.text());
      }
    }
  }

  /** Returns the key of a method in the class that declares it, which may be a superclass. */
  private String declared(String method) {
    int dot = method.indexOf('.');
    String parent = dot < 0 ? null : parents.get(method.substring(0, dot));
    return parent == null || methods.containsKey(method)
        ? method
        : declared(parent + method.substring(dot));
  }

  private final class Body extends MethodVisitor {
    private final List<Step> steps = new ArrayList<>();
    private final String key;
    private final String test;

    Body(String type, String name, String descriptor) {
      super(ASM9);
      key = type + "." + name + descriptor;
      test =
          type.replace('/', '.').replace("io.raftlessons.", "").replaceAll("\\$.*", "")
              + "#"
              + name;
      methods.put(key, steps);
    }

    @Override
    public @Nullable AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
      if (descriptor.matches("Lorg/junit/.*/(\\w*Test|TestFactory|TestTemplate);")) {
        tests.put(key, test);
      }
      return null;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      if (owner.startsWith("org/assertj/") && DESCRIPTIONS.contains(name)) {
        removeDescription();
      } else {
        steps.add(new Step(name, owner + "." + name + descriptor));
      }
    }

    /** Removes the steps after the last call of AssertJ. They compute the description. */
    private void removeDescription() {
      while (!steps.isEmpty() && !steps.get(steps.size() - 1).method().startsWith("org/assertj/")) {
        steps.remove(steps.size() - 1);
      }
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      for (Object argument : arguments) {
        if (argument instanceof Handle lambda) {
          steps.add(
              new Step(
                  lambda.getName(), lambda.getOwner() + "." + lambda.getName() + lambda.getDesc()));
        }
      }
    }

    @Override
    public void visitLdcInsn(Object value) {
      if (value instanceof Number || value instanceof String) {
        steps.add(new Step("constant " + value, ""));
      }
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
      visitLdcInsn(operand);
    }

    @Override
    public void visitInsn(int opcode) {
      if (opcode >= ICONST_M1 && opcode <= DCONST_1) {
        steps.add(new Step("instruction " + opcode, ""));
      }
    }
  }
}
