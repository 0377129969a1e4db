package io.raftlessons.course.compiler;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads all classes of the project itself: the classes of a mutant from memory, and all others,
 * including the tests, from the class path. If this loader defined only the classes of the mutant,
 * the classes that use them would still use the original ones.
 *
 * <p>The generated message classes come from the parent. They use no other class of the project and
 * have no state, and they are large.
 */
public final class MutantLoader extends ClassLoader {
  private static final String OURS = "io.raftlessons.";
  private static final String GENERATED = ".wire.";

  private final Map<String, byte[]> mutant;

  /**
   * Creates a loader.
   *
   * @param mutant the changed classes by name; empty for the reference
   */
  public MutantLoader(Map<String, byte[]> mutant, ClassLoader parent) {
    super("mutant", parent);
    this.mutant = new ConcurrentHashMap<>(mutant);
  }

  /**
   * Adds a class that this loader defines when the class is first used.
   *
   * @throws IllegalArgumentException if the class path has a class with this name
   */
  public void add(String name, byte[] classFile) {
    if (getResource(name.replace('.', '/') + ".class") != null) {
      throw new IllegalArgumentException("the class " + name + " exists already. Rename yours");
    }
    mutant.put(name, classFile);
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!mutant.containsKey(name) && (!name.startsWith(OURS) || name.contains(GENERATED))) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : define(name);
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    byte[] bytes = mutant.get(name);
    if (bytes == null) {
      bytes = bytesOnClassPath(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  private byte[] bytesOnClassPath(String name) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
