package io.raftlessons.course.grading;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks which classes and members a submitted class uses. Protocol code affects other code only
 * through the step that it receives. A class that uses reflection, files, processes or threads
 * could write its own score, so it is not run.
 */
public final class AllowedInSubmissions {
  /**
   * Classes in {@code java.lang} that a submission must not use, because they give access to the
   * JVM, to threads or to processes. Classes that are nested in these are refused, too. All other
   * classes in {@code java.lang} are allowed.
   */
  private static final Set<String> LANG_REFUSED =
      Set.of(
          "ClassLoader",
          "ClassValue",
          "Compiler",
          "InheritableThreadLocal",
          "Module",
          "ModuleLayer",
          "Package",
          "Process",
          "ProcessBuilder",
          "ProcessHandle",
          "Runtime",
          "RuntimePermission",
          "ScopedValue",
          "SecurityManager",
          "StackWalker",
          "Thread",
          "ThreadGroup",
          "ThreadLocal");

  /**
   * Classes in {@code java.util} that a submission must not use, because they open files, start
   * threads or load other classes.
   */
  private static final Set<String> UTIL_REFUSED =
      Set.of(
          "Formatter",
          "PropertyResourceBundle",
          "ResourceBundle",
          "Scanner",
          "ServiceLoader",
          "Timer",
          "TimerTask");

  /** Packages whose classes a submission may use. */
  private static final List<String> PACKAGES =
      List.of(
          "java.lang.annotation",
          "java.math",
          "java.nio.charset",
          "java.time",
          "java.util.function",
          "java.util.random",
          "java.util.regex",
          "java.util.stream",
          "com.google.protobuf",
          "io.raftlessons.wire",
          "io.raftlessons.core",
          "io.raftlessons.election",
          "io.raftlessons.replication",
          "io.raftlessons.membership",
          "io.raftlessons.snapshots",
          "io.raftlessons.emptypage.archive",
          "io.raftlessons.emptypage.ingress",
          "io.raftlessons.emptypage.members",
          "io.raftlessons.emptypage.snapshots",
          "io.raftlessons.emptypage.store",
          "io.raftlessons.cluster.log",
          "io.raftlessons.cluster.log.wire",
          "org.jspecify.annotations",
          "org.slf4j");

  /** The interface of the student's own Raft. The rest of its package is our solution. */
  private static final String RAFT_SERVER = "io.raftlessons.emptypage.RaftServer";

  /** Further classes that a submission may use. */
  private static final Set<String> SINGLE =
      Set.of(
          "java.io.EOFException",
          "java.io.FileNotFoundException",
          "java.io.IOException",
          "java.io.InterruptedIOException",
          "java.io.PrintStream",
          "java.io.Serializable",
          "java.io.UncheckedIOException",
          "java.io.UnsupportedEncodingException",
          "java.nio.ByteBuffer",
          "java.security.GeneralSecurityException",
          "java.security.MessageDigest",
          "java.security.NoSuchAlgorithmException",
          "java.util.zip.Adler32",
          "java.util.zip.CRC32",
          "java.util.zip.CRC32C",
          "java.util.zip.Checksum",
          "io.raftlessons.cluster.services.machine.ReferenceSuspensionRules",
          "io.raftlessons.cluster.services.machine.SuspensionRules",
          "io.raftlessons.replication.keyvalue.PersistentMap",
          "java.util.concurrent.ConcurrentLinkedQueue",
          "java.util.concurrent.CopyOnWriteArrayList",
          "java.util.concurrent.TimeUnit",
          "java.util.logging.ConsoleHandler",
          "java.util.logging.Formatter",
          "java.util.logging.Handler",
          "java.util.logging.Level",
          "java.util.logging.SimpleFormatter",
          "java.text.MessageFormat",
          "java.util.concurrent.atomic.AtomicBoolean",
          "java.util.concurrent.atomic.AtomicInteger",
          "java.util.concurrent.atomic.AtomicLong",
          "java.util.concurrent.atomic.AtomicReference");

  /**
   * Classes of which a submission may use only some members, with a pattern for the names of these
   * members. The compiler needs some of these members, and students print with the others.
   */
  private static final Map<String, Pattern> MEMBERS =
      Map.ofEntries(
          members("java.lang.System", "out|err|arraycopy|lineSeparator|getLogger"),
          members(
              "java.util.logging.Logger",
              "get(Logger|Global|AnonymousLogger|Name|Level|Handlers|Parent)"
                  + "|set(Level|UseParentHandlers)|(add|remove)Handler|isLoggable"
                  + "|logp?|severe|warning|info|config|fine|finer|finest|entering|exiting|throwing"),
          members(
              "java.util.logging.LogRecord",
              "get(Level|Message|Parameters|Thrown|LoggerName|Source(Class|Method)Name|Millis|Instant)"),
          members(
              "java.lang.Class", "getSimpleName|getName|desiredAssertionStatus|cast|isInstance"),
          members("java.io.PrintStream", "print|println|printf|format|append|write|flush"),
          members("java.lang.IO", "print|println"),
          members("java.util.stream.Gatherers", "fold|scan|windowFixed|windowSliding"),
          members("java.lang.constant.ClassDesc", "of"),
          members("java.lang.invoke.ConstantBootstraps", "invoke"),
          members("java.lang.invoke.LambdaMetafactory", "metafactory|altMetafactory"),
          members("java.lang.invoke.StringConcatFactory", "makeConcatWithConstants"),
          members("java.lang.invoke.MethodHandles", "nothing"),
          members("java.lang.invoke.MethodHandles$Lookup", "nothing"),
          members("java.lang.invoke.MethodHandle", "nothing"),
          members("java.lang.invoke.MethodType", "nothing"),
          members("java.lang.runtime.ObjectMethods", "bootstrap"),
          members("java.lang.runtime.SwitchBootstraps", "typeSwitch|enumSwitch"));

  /** Classes that appear in the signatures of bootstrap methods. */
  private static final Set<String> SIGNATURES =
      Set.of("java.lang.invoke.CallSite", "java.lang.invoke.TypeDescriptor");

  /** Checks the tests of a student, which may also use the lessons' tests and solutions. */
  public static final AllowedInSubmissions TESTS = new AllowedInSubmissions(true);

  /** Further packages that only the tests of a student may use. */
  private static final List<String> PACKAGES_OF_TESTS =
      List.of(
          "io.raftlessons.sim",
          "io.raftlessons.script",
          "io.raftlessons.cluster.archive",
          "io.raftlessons.cluster.services",
          "io.raftlessons.cluster.services.machine",
          "io.raftlessons.cluster.services.protocol",
          "io.raftlessons.cluster.services.protocol.wire",
          "io.raftlessons.cluster.services.wire",
          "org.assertj.core.api",
          "org.assertj.core.api.iterable",
          "org.assertj.core.data",
          "org.junit.jupiter.api",
          "org.junit.jupiter.api.function",
          "org.junit.jupiter.params",
          "org.junit.jupiter.params.provider");

  /** The result of AssertJ's {@code extracting}. Other classes of its package use reflection. */
  private static final String TUPLE = "org.assertj.core.groups.Tuple";

  private final boolean tests;

  private AllowedInSubmissions(boolean tests) {
    this.tests = tests;
  }

  /** Checks the classes that a student submits. They may use the code of the lessons. */
  public static final AllowedInSubmissions PARTS = new AllowedInSubmissions(false);

  /**
   * Returns the first class or member that a class uses but must not use; empty if there is none.
   *
   * @param own the names of the classes in the same submission
   */
  public Optional<String> refused(byte[] bytes, Set<String> own) {
    UsedNames used = UsedNames.of(bytes);
    for (String type : used.types()) {
      if (!own.contains(type) && !allowed(type)) {
        return Optional.of(type);
      }
    }
    for (String member : used.members()) {
      int dot = member.lastIndexOf('.');
      Pattern only = MEMBERS.get(member.substring(0, dot));
      if (only != null && !only.matcher(member.substring(dot + 1)).matches()) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  private static Map.Entry<String, Pattern> members(String type, String names) {
    return Map.entry(type, Pattern.compile(names));
  }

  private boolean allowed(String type) {
    if (!tests && type.startsWith("io.raftlessons.") && type.endsWith("$Setup")) {
      return false; // it creates the parts of the reference
    }
    int dot = type.lastIndexOf('.');
    String inPackage = dot < 0 ? "" : type.substring(0, dot);
    String name = type.substring(dot + 1);
    String outer = name.replaceAll("\\$.*", "");
    if ((inPackage + "." + outer).equals(RAFT_SERVER)
        || SINGLE.contains(type)
        || MEMBERS.containsKey(type)
        || SIGNATURES.contains(type)) {
      return true;
    }
    return switch (inPackage) {
      case "java.lang" -> !LANG_REFUSED.contains(outer);
      case "java.util" -> !UTIL_REFUSED.contains(outer);
      default ->
          (tests && (PACKAGES_OF_TESTS.contains(inPackage) || type.equals(TUPLE)))
              || (PACKAGES.contains(inPackage)
                  && (tests || !inPackage.startsWith("io.raftlessons") || isLesson(type)));
    };
  }

  /** Returns whether a type belongs to a lesson's own code, and not to its tests. */
  private static boolean isLesson(String type) {
    var found =
        AllowedInSubmissions.class.getClassLoader().getResource(type.replace('.', '/') + ".class");
    return found != null && !isInTests(found.toString());
  }

  /** Returns whether the URL of a class points into tests that Maven or {@code ./lab} has built. */
  static boolean isInTests(String url) {
    return url.matches(".*(test-classes/|-(tests|test-classes)\\.jar!).*");
  }
}
