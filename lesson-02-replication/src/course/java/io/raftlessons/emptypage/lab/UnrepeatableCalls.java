package io.raftlessons.emptypage.lab;

import static java.util.stream.Collectors.joining;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Finds the calls with which a solution uses the JDK's random numbers, clocks or threads. A story
 * cannot show such a call: a server that waits for a clock only seems to do nothing.
 */
final class UnrepeatableCalls extends ClassVisitor {
  private static final Pattern THREAD_START =
      Pattern.compile(
          "Thread\\.start|new Timer|Executors\\.new\\w+|new \\w*ThreadPoolExecutor|CompletableFuture\\.\\w+Async");

  /** The first call for each advice, such as "MyRaft.java:7 uses new Random". */
  private final Map<String, String> calls = new LinkedHashMap<>();

  /** Returns the advice for the name of a file and a call in it; empty for a harmless call. */
  private final BiFunction<String, String, Optional<String>> adviceFor;

  private String file = "";
  private boolean startsThread;

  private UnrepeatableCalls(BiFunction<String, String, Optional<String>> adviceFor) {
    super(Opcodes.ASM9);
    this.adviceFor = adviceFor;
  }

  /** Returns a line for each kind of call, with the place and with what to use instead. */
  static List<String> in(RaftLesson lesson, Collection<byte[]> classFiles) {
    return in(rulesOf(lesson), classFiles);
  }

  /**
   * Works like {@link #in(RaftLesson, Collection)}, with other rules.
   *
   * @param adviceFor gets the name of a file, and a call such as {@code java.util.Random.<init>()}
   */
  static List<String> in(
      BiFunction<String, String, Optional<String>> adviceFor, Collection<byte[]> classFiles) {
    return read(adviceFor, classFiles).calls.entrySet().stream()
        .map(call -> call.getValue() + ". " + call.getKey())
        .toList();
  }

  /** Returns whether any of the classes has a call that starts a thread. */
  static boolean startThread(RaftLesson lesson, Collection<byte[]> classFiles) {
    return read(rulesOf(lesson), classFiles).startsThread;
  }

  private static BiFunction<String, String, Optional<String>> rulesOf(RaftLesson lesson) {
    return (file, used) ->
        SolutionRules.insteadOf(
            file.equals("MyStore.java") ? file : lesson.mainClass() + ".java", used);
  }

  private static UnrepeatableCalls read(
      BiFunction<String, String, Optional<String>> adviceFor, Collection<byte[]> classFiles) {
    UnrepeatableCalls found = new UnrepeatableCalls(adviceFor);
    classFiles.forEach(bytes -> new ClassReader(bytes).accept(found, 0));
    return found;
  }

  @Override
  public void visitSource(String source, @Nullable String debug) {
    file = source;
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, @Nullable String signature, String[] thrown) {
    return new Calls();
  }

  private final class Calls extends MethodVisitor {
    private int line;

    Calls() {
      super(Opcodes.ASM9);
    }

    @Override
    public void visitLineNumber(int number, Label start) {
      line = number;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean ofInterface) {
      check(owner, name, descriptor);
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      for (Object argument : arguments) {
        if (argument instanceof Handle target && target.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
          check(target.getOwner(), target.getName(), target.getDesc());
        }
      }
    }

    private void check(String owner, String name, String descriptor) {
      String parameters =
          Stream.of(Type.getArgumentTypes(descriptor))
              .map(Type::getClassName)
              .collect(joining(",", "(", ")"));
      String type = owner.substring(owner.lastIndexOf('/') + 1);
      String call = name.equals("<init>") ? "new " + type : type + "." + name;
      startsThread |= owner.startsWith("java/") && THREAD_START.matcher(call).matches();
      String used = owner.replace('/', '.') + "." + name + parameters;
      adviceFor
          .apply(file, used)
          .ifPresent(advice -> calls.putIfAbsent(advice, file + ":" + line + " uses " + call));
    }
  }
}
