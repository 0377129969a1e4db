package io.raftlessons.site.javascript;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.backend.javascript.JavaScriptTarget;
import org.teavm.classlib.impl.ClasslibSubstitutionPolicy;
import org.teavm.dependency.FastDependencyAnalyzer;
import org.teavm.dependency.PreciseDependencyAnalyzer;
import org.teavm.diagnostics.DefaultProblemTextConsumer;
import org.teavm.diagnostics.Problem;
import org.teavm.extension.spi.reflection.ReflectionPolicy;
import org.teavm.extension.spi.resources.ResourcesPolicy;
import org.teavm.extension.spi.substitution.SubstitutionPolicy;
import org.teavm.model.BasicBlock;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderSource;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.ClassReader;
import org.teavm.model.Instruction;
import org.teavm.model.InvokeDynamicInstruction;
import org.teavm.model.MethodHolder;
import org.teavm.model.MethodReader;
import org.teavm.model.PreOptimizingClassHolderSource;
import org.teavm.model.ReferenceCache;
import org.teavm.model.emit.ProgramEmitter;
import org.teavm.model.util.ModelUtils;
import org.teavm.parsing.ClasspathClassHolderSource;
import org.teavm.parsing.resource.ResourceProvider;
import org.teavm.parsing.substitution.DefaultSubstituteClassNameMapping;
import org.teavm.tooling.ConsoleTeaVMToolLog;
import org.teavm.tooling.TeaVMProblemRenderer;
import org.teavm.vm.MemoryBuildTarget;
import org.teavm.vm.TeaVM;
import org.teavm.vm.TeaVMBuilder;
import org.teavm.vm.TeaVMOptimizationLevel;

/**
 * Compiles a Java program to JavaScript with TeaVM. The script defines a function for each method
 * of the entry class that has {@code @JSExport}. With {@code -Djs.readable=true}, the script keeps
 * the names of the Java code.
 *
 * <p>Substitutes replace classes that TeaVM lacks or cannot compile. The substitute for {@code
 * java.util.X} is {@code java.util.X} below {@link #SUBSTITUTES}. A class {@code XMethods} only
 * adds or replaces methods of {@code X}. The build fails if such a method contains a lambda or
 * joins strings with {@code +}, because TeaVM silently miscompiles its copy.
 */
public final class JavaScriptBuild {
  /** The package of the substitutes that all programs share. */
  public static final String SUBSTITUTES = "io.raftlessons.substitutes";

  private final Class<?> entry;

  /** The directories that precede the class path. */
  private final List<Path> generated = new ArrayList<>();

  /** The packages of substitutes, each with a final dot. An earlier package takes precedence. */
  private final List<String> substitutes = new ArrayList<>(List.of(SUBSTITUTES + "."));

  /** The methods that only throw in the script, each as {@code package.Class#method}. */
  private final Set<String> omitted = new TreeSet<>();

  private Class<?> policy = PagePolicy.class;
  private boolean strict;
  private boolean quick;
  private TeaVMOptimizationLevel optimization = TeaVMOptimizationLevel.SIMPLE;

  public JavaScriptBuild(Class<?> entry) {
    this.entry = entry;
  }

  /** Adds a directory of class files and resources, which hide those on the class path. */
  public JavaScriptBuild generated(Path directory) {
    generated.add(directory);
    return this;
  }

  /** Adds substitutes for this program only. They take precedence over the shared ones. */
  public JavaScriptBuild substitutes(String packageName) {
    substitutes.add(0, packageName + ".");
    return this;
  }

  /**
   * Replaces {@link PagePolicy}, which names the resources and the reflection of the program.
   *
   * @param type a class that also implements {@link ResourcesPolicy}
   */
  public JavaScriptBuild policy(Class<? extends ReflectionPolicy> type) {
    policy = type;
    return this;
  }

  /**
   * Replaces the bodies of methods by a throw. TeaVM writes no script if code calls something that
   * its library lacks, even if this code never runs. The build fails if a name matches no method.
   *
   * @param methods each as {@code package.Class#method}, which means all methods of this name
   */
  public JavaScriptBuild omitting(Collection<String> methods) {
    omitted.addAll(methods);
    return this;
  }

  /** Makes the script check casts, null references and the indexes of arrays, as a JVM does. */
  public JavaScriptBuild strict() {
    strict = true;
    return this;
  }

  /**
   * Finds the reachable code with less time and memory. The script then contains more unused code.
   */
  public JavaScriptBuild quickAnalysis() {
    quick = true;
    return this;
  }

  /** Makes the script faster and the build slower, by inlining small methods. */
  public JavaScriptBuild optimized() {
    optimization = TeaVMOptimizationLevel.ADVANCED;
    return this;
  }

  /**
   * Returns the script.
   *
   * @throws IllegalStateException if the program needs something that TeaVM lacks
   */
  public String script() throws IOException {
    Path services = Files.createTempDirectory("policy");
    List<Path> created = new ArrayList<>(List.of(services, services.resolve("META-INF")));
    created.add(Files.createDirectories(services.resolve("META-INF/services")));
    for (Class<?> type : List.of(ReflectionPolicy.class, ResourcesPolicy.class)) {
      created.add(Files.writeString(created.get(2).resolve(type.getName()), policy.getName()));
    }
    List<URL> urls = new ArrayList<>(List.of(services.toUri().toURL()));
    for (Path directory : generated) {
      urls.add(directory.toUri().toURL());
    }
    try (ResourceProvider files = files();
        URLClassLoader loader =
            new URLClassLoader(urls.toArray(URL[]::new), entry.getClassLoader())) {
      return script(files, loader);
    } finally {
      for (int i = created.size() - 1; i >= 0; i--) {
        Files.delete(created.get(i));
      }
    }
  }

  /** Opens the generated directories and the class path. */
  public ResourceProvider files() {
    return ResourceProvider.ofClassPath(
        Stream.concat(
                generated.stream().map(Path::toFile),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .map(File::new))
            .toList());
  }

  /** Returns the classes as TeaVM sees them, without the methods of the {@code Methods} classes. */
  public ClassHolderSource classes(ResourceProvider files, ReferenceCache cache) {
    List<SubstitutionPolicy> policies = new ArrayList<>();
    for (String prefix : substitutes) {
      policies.add(sink -> sink.selectClasses(name -> true).packagePrefix(prefix));
    }
    policies.add(new ClasslibSubstitutionPolicy());
    return new ClasspathClassHolderSource(
        files, cache, DefaultSubstituteClassNameMapping.createWithPolicies(policies));
  }

  private String script(ResourceProvider files, ClassLoader loader) {
    boolean obfuscated = !Boolean.getBoolean("js.readable");
    ReferenceCache cache = new ReferenceCache();
    JavaScriptTarget target = new JavaScriptTarget();
    target.setModuleType(JSModuleType.NONE);
    target.setObfuscated(obfuscated);
    target.setStrict(strict);
    ClassHolderSource classes = classes(files, cache);
    omitted.forEach(method -> requireExists(method, classes));
    TeaVM compiler =
        new TeaVMBuilder(target)
            .setReferenceCache(cache)
            .setClassLoader(loader)
            .setResourceProvider(files)
            .setDependencyAnalyzerFactory(
                quick ? FastDependencyAnalyzer::new : PreciseDependencyAnalyzer::new)
            .setClassSource(new PreOptimizingClassHolderSource(classes(files, cache)))
            .setObfuscated(obfuscated)
            .setStrict(strict)
            .build();
    compiler.setOptimizationLevel(optimization);
    compiler.installPlugins();
    compiler.add((type, context) -> addMethods(type, context, classes, files));
    compiler.add(this::omitMethods);
    compiler.setEntryPoint(entry.getName());
    MemoryBuildTarget output = new MemoryBuildTarget();
    compiler.build(output, "script");
    List<Problem> problems = compiler.getProblemProvider().getSevereProblems();
    if (!problems.isEmpty()) {
      if (!obfuscated) {
        TeaVMProblemRenderer.describeProblems(compiler, new ConsoleTeaVMToolLog(false));
      }
      throw new IllegalStateException(
          "TeaVM cannot compile %s. Add substitutes, or omit the callers, as docs/site/README.md describes. -Djs.readable=true shows the chain of calls:%n%s"
              .formatted(
                  entry.getSimpleName(),
                  String.join(
                      "\n", new TreeSet<>(problems.stream().map(JavaScriptBuild::text).toList()))));
    }
    return new String(output.getContent("script"), StandardCharsets.UTF_8);
  }

  private static void requireExists(String method, ClassHolderSource classes) {
    String[] names = method.split("#");
    ClassHolder type = classes.get(names[0]);
    if (type == null || type.getMethods().stream().noneMatch(m -> m.getName().equals(names[1]))) {
      throw new IllegalStateException("the omitted method " + method + " does not exist");
    }
  }

  private static String text(Problem problem) {
    DefaultProblemTextConsumer text = new DefaultProblemTextConsumer();
    problem.render(text);
    if (problem.getLocation() != null && problem.getLocation().getMethod() != null) {
      var caller = problem.getLocation().getMethod();
      return caller.getClassName() + "#" + caller.getName() + ": " + text.getText();
    }
    return text.getText();
  }

  private void addMethods(
      ClassHolder type,
      ClassHolderTransformerContext context,
      ClassHolderSource unchanged,
      ResourceProvider files) {
    for (int i = substitutes.size() - 1; i >= 0; i--) {
      String name = substitutes.get(i) + type.getName() + "Methods";
      // A search for a missing class is slow in TeaVM, and most classes have no Methods class.
      if (files.getResource(name.replace('.', '/') + ".class") == null) {
        continue;
      }
      unchanged.get(name).getMethods().forEach(JavaScriptBuild::requireNoInvokeDynamic);
      ClassReader more = context.getHierarchy().getClassSource().get(name);
      for (MethodReader method : more.getMethods()) {
        if (!method.getName().startsWith("<")) {
          Optional.ofNullable(type.getMethod(method.getDescriptor())).ifPresent(type::removeMethod);
          type.addMethod(ModelUtils.copyMethod(method));
        }
      }
    }
  }

  private static void requireNoInvokeDynamic(MethodHolder method) {
    if (!method.hasProgram()) {
      return;
    }
    for (BasicBlock block : method.getProgram().getBasicBlocks()) {
      for (Instruction instruction : block) {
        if (instruction instanceof InvokeDynamicInstruction) {
          throw new IllegalStateException(
              "%s#%s contains a lambda or joins strings with +, which TeaVM miscompiles in a Methods class. Use concat, or call a method of another class."
                  .formatted(method.getOwnerName(), method.getName()));
        }
      }
    }
  }

  private void omitMethods(ClassHolder type, ClassHolderTransformerContext context) {
    for (MethodHolder method : type.getMethods()) {
      String name = type.getName() + "#" + method.getName();
      if (omitted.contains(name) && method.hasProgram()) {
        ProgramEmitter code = ProgramEmitter.create(method, context.getHierarchy());
        code.construct(
                UnsupportedOperationException.class,
                code.constant("the browser cannot run " + name))
            .raise();
      }
    }
  }
}
