package io.raftlessons.site.raft;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.lab.LoopLimit;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.SolutionRules;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.site.interpreter.Interpreter;
import io.raftlessons.site.interpreter.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;

/** The student's classes in an interpreter, with static fields of their own. */
final class InterpretedSolution {
  /** The interfaces that the student's classes implement. */
  private static final List<Class<?>> GIVEN =
      List.of(
          RaftServer.class,
          MemberServer.class,
          SnapshotServer.class,
          ReadServer.class,
          Store.class,
          ShrinkableStore.class,
          Ingress.class,
          Archive.class);

  private static final String STORE_CONSTRUCTOR = descriptor(List.of(StoreOutside.class));

  private final RaftLesson lesson;
  private final String main;
  private final String store;
  private final Map<String, byte[]> classes;
  private final Interpreter interpreter;

  InterpretedSolution(RaftLesson lesson, Map<String, byte[]> classes) {
    this.lesson = lesson;
    this.classes = classes;
    main = SolutionRules.mainClass(lesson);
    store = SolutionRules.storeClass(lesson);
    interpreter = new Interpreter(classes, LoopLimit::turn);
  }

  RaftLesson lesson() {
    return lesson;
  }

  /** Returns what the browser cannot run in these classes. */
  List<Problem> problems() {
    return interpreter.problems();
  }

  /** Returns a problem for each class that lacks the interface or the constructor of its lesson. */
  List<Problem> missingParts() {
    List<Problem> problems = new ArrayList<>();
    boolean hasInterface = isSubtype(main, SolutionRules.mainInterface(lesson));
    boolean hasConstructor = mainParameters().isPresent();
    if (!hasInterface || !hasConstructor) {
      problems.add(
          problem(
              lesson.mainClass() + ".java",
              SolutionRules.incomplete(lesson, hasInterface, hasConstructor)));
    }
    if (lesson.hasStore()
        && !(isSubtype(store, Store.class) && hasConstructor(store, STORE_CONSTRUCTOR))) {
      problems.add(problem("MyStore.java", SolutionRules.incompleteStore()));
    }
    return problems;
  }

  private static Problem problem(String file, UsageException error) {
    return new Problem(file, 1, String.valueOf(error.getMessage()));
  }

  /** Returns the parameters of the first allowed constructor that the main class has. */
  private Optional<List<Class<?>>> mainParameters() {
    return SolutionRules.constructors(lesson).stream()
        .filter(parameters -> hasConstructor(main, descriptor(parameters)))
        .findFirst();
  }

  private static String descriptor(List<Class<?>> parameters) {
    return Type.getMethodDescriptor(
        Type.VOID_TYPE, parameters.stream().map(Type::getType).toArray(Type[]::new));
  }

  private boolean hasConstructor(String name, String descriptor) {
    return read(name).stream()
        .flatMap(type -> type.methods.stream())
        .anyMatch(method -> method.name.equals("<init>") && method.desc.equals(descriptor));
  }

  private boolean isSubtype(String name, Class<?> wanted) {
    return GIVEN.stream()
            .anyMatch(given -> given.getName().equals(name) && wanted.isAssignableFrom(given))
        || read(name).stream()
            .flatMap(type -> Stream.concat(Stream.of(type.superName), type.interfaces.stream()))
            .anyMatch(parent -> isSubtype(parent.replace('/', '.'), wanted));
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

  /** Returns the constructors of the student's classes, which must have no problem. */
  Implementation implementation() {
    Implementation limited =
        withMainClass().guardedBy(LoopLimit::run).guardedBy(interpreter::runWithOwnStack);
    return lesson.hasStore()
        ? limited.withStore(outside -> (Store) create(store, STORE_CONSTRUCTOR, outside))
        : limited;
  }

  private Implementation withMainClass() {
    List<Class<?>> parameters = mainParameters().orElseThrow();
    String constructor = descriptor(parameters);
    boolean takesSnapshot = parameters.contains(Snapshot.class);
    return switch (lesson) {
      case INGRESS ->
          Implementation.ofIngress(
              (me, size, outside) -> (Ingress) create(main, constructor, me, size, outside));
      case ARCHIVE ->
          Implementation.ofArchive(bucket -> (Archive) create(main, constructor, bucket));
      default ->
          Implementation.of(
              (me, size, saved, snapshot, outside) ->
                  (RaftServer)
                      (takesSnapshot
                          ? create(main, constructor, me, size, saved, snapshot, outside)
                          : create(main, constructor, me, size, saved, outside)));
    };
  }

  private Object create(String name, String constructor, Object... arguments) {
    try {
      return interpreter.create(name, constructor, arguments);
    } catch (RuntimeException | Error unchecked) {
      throw unchecked;
    } catch (Throwable checked) {
      throw new IllegalStateException(checked);
    }
  }

  /**
   * Returns the contents of the static fields as text.
   *
   * @throws UsageException if the initializer of a static field fails
   */
  Map<String, String> staticFields() {
    return SolutionRules.staticFields(interpreter::staticFields);
  }
}
