package io.raftlessons.site.raft;

import static io.raftlessons.emptypage.lab.SolutionRules.MY_RAFT;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.LoopLimit;
import io.raftlessons.emptypage.lab.SolutionRules;
import io.raftlessons.site.interpreter.Interpreter;
import io.raftlessons.site.interpreter.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** The student's classes in an interpreter, with static fields of their own. */
final class InterpretedSolution {
  private static final String CONSTRUCTOR =
      "(IILio/raftlessons/emptypage/RaftServer$Saved;Lio/raftlessons/emptypage/RaftServer$Outside;)V";

  private final Map<String, byte[]> classes;
  private final Interpreter interpreter;

  InterpretedSolution(Map<String, byte[]> classes) {
    this.classes = classes;
    interpreter = new Interpreter(classes, LoopLimit::turn);
  }

  /** Returns what the browser cannot run in these classes, and a missing constructor. */
  List<Problem> problems() {
    List<Problem> problems = new ArrayList<>(interpreter.problems());
    if (!hasConstructor() || !isRaftServer(MY_RAFT)) {
      String message = String.valueOf(SolutionRules.missingConstructor(MY_RAFT).getMessage());
      problems.add(new Problem("MyRaft.java", 1, message));
    }
    return problems;
  }

  private boolean hasConstructor() {
    return read(MY_RAFT).stream()
        .flatMap(type -> type.methods.stream())
        .anyMatch(method -> method.name.equals("<init>") && method.desc.equals(CONSTRUCTOR));
  }

  private boolean isRaftServer(String name) {
    return name.equals(RaftServer.class.getName())
        || read(name).stream()
            .flatMap(type -> Stream.concat(Stream.of(type.superName), type.interfaces.stream()))
            .anyMatch(parent -> isRaftServer(parent.replace('/', '.')));
  }

  /** Returns a class without its code; empty if it is not one of the student's. */
  private Optional<ClassNode> read(String name) {
    return Optional.ofNullable(classes.get(name))
        .map(
            bytes -> {
              ClassNode type = new ClassNode();
              new ClassReader(bytes).accept(type, ClassReader.SKIP_CODE);
              return type;
            });
  }

  /** Returns the constructor of {@code MyRaft}. There must be no {@link #problems}. */
  Implementation implementation() {
    return Implementation.of(
            (me, servers, saved, outside) -> {
              try {
                return (RaftServer)
                    interpreter.create(MY_RAFT, CONSTRUCTOR, me, servers, saved, outside);
              } catch (RuntimeException | Error unchecked) {
                throw unchecked;
              } catch (Throwable checked) {
                throw new IllegalStateException(checked);
              }
            })
        .guardedBy(LoopLimit::run);
  }

  /**
   * Returns the contents of the static fields as text.
   *
   * @throws UsageException if the initializer of a static field fails
   */
  Map<String, String> staticFields() {
    Map<String, String> contents = new TreeMap<>();
    try {
      interpreter
          .staticFields()
          .forEach((name, value) -> contents.put(name, SolutionRules.contents(value)));
    } catch (ExceptionInInitializerError e) {
      throw SolutionRules.failedInitializer(e.getCause());
    }
    return contents;
  }
}
