package io.raftlessons.site.api;

import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;
import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PROTECTED;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.members.Voters;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * The classes and members that a student's code may use in the browser. {@code student-api.txt}
 * lists the JDK's part. A lesson adds its reference classes and the classes that their code uses.
 * It also adds each class that appears in the signature of an added member. All names are internal
 * names, such as {@code java/util/Map$Entry}.
 */
public final class StudentApi {
  /**
   * A method, a constructor or a field.
   *
   * @param owner the class that declares the member. If that class is not public, as the superclass
   *     of {@code StringBuilder}, the owner is the public subclass.
   * @param access the flags of the class file
   */
  public record Member(String owner, String name, String descriptor, int access) {}

  /** Matches the lessons' classes that a student may use if they appear in an offered signature. */
  private static final Pattern OF_LESSONS =
      Pattern.compile(
          "io/raftlessons/(core|election|replication|emptypage|membership|snapshots|wire)/[^/]+"
              + "|io/raftlessons/emptypage/(members|snapshots|store|ingress|archive)/[^/]+"
              + "|com/google/protobuf/ByteString");

  /** Matches the factories of the reference classes, and the helpers of generated code. */
  private static final Pattern INTERNAL =
      Pattern.compile(".*(\\$Setup|\\$Factory|OrBuilder|\\$\\d+)");

  private static final String MESSAGES = "io/raftlessons/wire/";

  private final ApiRules rules = new ApiRules();
  private final SortedSet<String> classes = new TreeSet<>(rules.classes());
  private final Set<String> parents = new TreeSet<>(rules.parents());
  private final List<Declaration> declarations = new ArrayList<>();

  /** The packages of the student's classes, whose members need not be public. */
  private final Set<String> ownPackages = new TreeSet<>();

  /** The top-level classes of the course that {@code ./lab} compiles against. */
  private final List<String> existing;

  /**
   * Collects the classes and their members.
   *
   * @param bases the classes that the student's classes extend or implement
   * @param more further classes to offer
   */
  private StudentApi(List<String> bases, List<String> more, List<String> existing) {
    this.existing = existing;
    bases.forEach(base -> ownPackages.add(ClassFiles.packageOf(base)));
    classes.addAll(more);
    bases.forEach(this::offerBase);
    try (BrowserLibrary library = new BrowserLibrary()) {
      for (String name : classes) {
        for (Declaration each : declaredBy(name)) {
          if (isAllowed(each)
              && classes.containsAll(each.mentioned())
              && (!name.startsWith("java/") || library.has(each.member()))) {
            declarations.add(each);
          }
        }
      }
    }
    classes.stream().filter(this::isFunctional).forEach(parents::add);
  }

  /** Returns the API that the exercises of a lesson may use. */
  public static StudentApi ofLesson(Lesson lesson) {
    try {
      List<String> existing = new ArrayList<>();
      for (Lesson earlier : Lesson.in(lesson.directory().resolveSibling(""))) {
        if (earlier.name().compareTo(lesson.name()) <= 0) {
          earlier.productFiles().stream().map(StudentApi::className).forEach(existing::add);
        }
      }
      existing.removeIf(name -> name.endsWith("/package-info"));
      return new StudentApi(
          StudentPart.of(lesson).stream().map(part -> part.solution().replace('.', '/')).toList(),
          List.of(),
          existing);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String className(Path source) {
    return source.toUri().getPath().replaceFirst(".*/java/(io/raftlessons/.*)\\.java", "$1");
  }

  /** Returns the API that a student's classes for "your own Raft" may use, in every lesson. */
  public static StudentApi ofEmptyPage() {
    List<String> bases =
        Stream.of(
                RaftServer.class,
                MemberServer.class,
                SnapshotServer.class,
                ReadServer.class,
                Store.class,
                ShrinkableStore.class,
                Ingress.class,
                Archive.class)
            .map(Type::getInternalName)
            .toList();
    List<String> more = Stream.of(Voters.class, Bucket.class).map(Type::getInternalName).toList();
    return new StudentApi(bases, more, List.of());
  }

  /** Returns the offered classes of the JDK, without any class of the course. */
  public static StudentApi ofJdk() {
    return new StudentApi(List.of(), List.of(), List.of());
  }

  public SortedSet<String> classes() {
    return Collections.unmodifiableSortedSet(classes);
  }

  /**
   * Returns the members that the browser can run. An inherited member is listed only for its owner,
   * which is one of {@link #classes}.
   */
  public List<Member> members() {
    return declarations.stream().map(Declaration::member).toList();
  }

  /** Returns the types that a student's class may extend or implement, or write a lambda for. */
  public Set<String> parents() {
    return Collections.unmodifiableSet(parents);
  }

  /** Returns the declarations that the compiler in the browser reads. */
  public byte[] signatures() {
    return new Signatures(this, rules.annotations(), existing).bytes();
  }

  private void offerBase(String base) {
    offer(base);
    ClassNode type = ClassFiles.read(base);
    parents.add(base);
    // A student's stored file may extend the abstract class instead of the reference.
    parents.add(type.superName);
    usedBy(type).forEach(this::offer);
    usedBy(ClassFiles.read(type.superName)).stream()
        .filter(name -> name.startsWith(MESSAGES))
        .forEach(this::offer);
    for (String nested : nestedIn(type)) {
      if (classes.contains(nested) && isOpenInterface(ClassFiles.read(nested))) {
        parents.add(nested);
      }
    }
  }

  /** Returns the classes that the code of a class names in its calls and field accesses. */
  private static List<String> usedBy(ClassNode type) {
    List<String> used = new ArrayList<>();
    for (MethodNode method : type.methods) {
      for (AbstractInsnNode instruction : method.instructions) {
        if (instruction instanceof MethodInsnNode call) {
          used.add(call.owner);
          used.addAll(ClassFiles.mentionedIn(call.desc));
        } else if (instruction instanceof FieldInsnNode field) {
          used.add(field.owner);
        }
      }
    }
    return used;
  }

  /** Offers a class of the lessons, and the classes that a student needs to use its members. */
  private void offer(String name) {
    if (!isOfLessons(name) || !isAccessible(name, accessOf(name)) || !classes.add(name)) {
      return;
    }
    ClassNode type = ClassFiles.read(name);
    ClassFiles.parents(type).forEach(this::offer);
    if (name.startsWith("io/")) {
      nestedIn(type).forEach(this::offer);
    }
    if (name.contains("$")) {
      offer(name.substring(0, name.lastIndexOf('$')));
    }
    // An envelope names the messages of all lessons, and a lesson needs only its own.
    if (!name.startsWith(MESSAGES + "Envelope")) {
      for (Declaration each : Declaration.allOf(name)) {
        List<String> needed = each.mentioned();
        if (isAllowed(each)
            && needed.stream().allMatch(n -> classes.contains(n) || isOfLessons(n))) {
          needed.forEach(this::offer);
        }
      }
    }
  }

  private static boolean isOfLessons(String name) {
    return OF_LESSONS.matcher(name).matches() && !INTERNAL.matcher(name).matches();
  }

  private static List<String> nestedIn(ClassNode type) {
    return type.innerClasses.stream()
        .filter(inner -> type.name.equals(inner.outerName))
        .map(inner -> inner.name)
        .toList();
  }

  /** Returns the flags of a class as its source declares them. */
  private static int accessOf(String name) {
    ClassNode type = ClassFiles.read(name);
    return type.innerClasses.stream()
        .filter(inner -> inner.name.equals(name))
        .mapToInt(inner -> inner.access)
        .findFirst()
        .orElse(type.access);
  }

  private boolean isAccessible(String owner, int access) {
    return (access & ACC_PUBLIC) != 0
        || ((access & ACC_PROTECTED) != 0 && parents.contains(owner))
        || ((access & ACC_PRIVATE) == 0 && ownPackages.contains(ClassFiles.packageOf(owner)));
  }

  private boolean isAllowed(Declaration declaration) {
    Member member = declaration.member();
    return isAccessible(member.owner(), member.access())
        && rules.allows(member.owner(), member.name(), member.descriptor());
  }

  /** Returns the members of a class, with the public ones of a superclass that is not public. */
  private List<Declaration> declaredBy(String name) {
    List<Declaration> all = Declaration.allOf(name);
    String parent = ClassFiles.read(name).superName;
    if (parent != null && !isAccessible(parent, accessOf(parent))) {
      Set<String> overridden = new TreeSet<>();
      all.forEach(each -> overridden.add(overridingKey(each.member())));
      for (Declaration each : Declaration.allOf(parent)) {
        Member member = each.member();
        if (each.is(ACC_PUBLIC) && !overridden.contains(overridingKey(member))) {
          Member inherited = new Member(name, member.name(), member.descriptor(), member.access());
          all.add(new Declaration(inherited, each.signature(), each.exceptions(), each.constant()));
        }
      }
    }
    return all;
  }

  /** Returns a member's name and parameter types, which an override has in common with it. */
  static String overridingKey(Member member) {
    return member.name() + member.descriptor().substring(0, member.descriptor().indexOf(')') + 1);
  }

  private static boolean isOpenInterface(ClassNode type) {
    return (type.access & ACC_INTERFACE) != 0 && type.permittedSubclasses == null;
  }

  /** Returns whether a type is an interface with one abstract method, which is offered. */
  private boolean isFunctional(String name) {
    if (!isOpenInterface(ClassFiles.read(name))) {
      return false;
    }
    Map<String, Declaration> methods = new HashMap<>();
    for (String ancestor : ClassFiles.withAncestors(name)) {
      Declaration.allOf(ancestor)
          .forEach(each -> methods.putIfAbsent(overridingKey(each.member()), each));
    }
    List<Declaration> open =
        methods.values().stream()
            .filter(each -> each.is(ACC_ABSTRACT) && !each.isMethodOfObject())
            .toList();
    return open.size() == 1 && declarations.containsAll(open);
  }
}
