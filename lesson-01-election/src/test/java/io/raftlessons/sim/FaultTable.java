package io.raftlessons.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.raftlessons.runtime.Disk;
import io.raftlessons.sim.ProbedDisk.Call;
import io.raftlessons.sim.ProbedDisk.Fault;
import io.raftlessons.sim.SimDisk.CrashMode;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records which line of a store's code met which disk fault, and how often. The lines that must
 * meet them are read from the compiled classes, so that a new call on the disk cannot be forgotten.
 */
public final class FaultTable {
  /** A test of one fault and its recovery. */
  @FunctionalInterface
  public interface Trial {
    /**
     * Returns if the fault happened and the store recovered from it; otherwise an assertion fails.
     *
     * @param call the number of the call that fails, from 1
     * @param aftermath how the machine crashes after the fault; empty if only the process restarts
     * @return whether the crash undid any change
     */
    boolean run(int call, Fault fault, Optional<CrashMode> aftermath) throws IOException;
  }

  /** The calls on a disk in the code, as line and method name. */
  private final TreeMap<String, String> methods = new TreeMap<>();

  /** For each call, how often it survived each combination of fault and aftermath. */
  private final TreeMap<String, TreeMap<String, Integer>> hits = new TreeMap<>();

  /** The calls that changed the disk at least once. */
  private final TreeSet<String> changing = new TreeSet<>();

  /**
   * @param code the classes that call the disk; their nested classes are included
   */
  public FaultTable(Class<?>... code) {
    List<URL> all =
        Arrays.stream(code).flatMap(FaultTable::withInner).map(FaultTable::classFile).toList();
    for (JavaClass type : new ClassFileImporter().importUrls(all)) {
      for (JavaMethodCall call : type.getMethodCallsFromSelf()) {
        boolean toDisk =
            call.getTargetOwner().isAssignableTo(Disk.class)
                || call.getTargetOwner().isAssignableTo(Disk.File.class);
        if (toDisk && !call.getName().equals("close")) {
          String place =
              call.getSourceCodeLocation().getSourceFileName() + ":" + call.getLineNumber();
          methods.put(key(place, call.getName()), call.getName());
        }
      }
    }
  }

  private static Stream<Class<?>> withInner(Class<?> type) {
    return Stream.concat(
        Stream.of(type), Arrays.stream(type.getDeclaredClasses()).flatMap(FaultTable::withInner));
  }

  /** Returns the class file. Importing a class by its name would search the whole class path. */
  private static URL classFile(Class<?> type) {
    String name = type.getName().substring(type.getPackageName().length() + 1);
    return requireNonNull(type.getResource(name + ".class"));
  }

  private static String key(String place, String method) {
    return place + " " + method;
  }

  /**
   * Returns what may follow a fault: a crash of the machine in every mode, and after an error also
   * a restart of the process. The crash that undoes most comes first.
   */
  private static List<Optional<CrashMode>> aftermaths(Fault fault) {
    List<Optional<CrashMode>> all = new ArrayList<>();
    all.add(Optional.of(CrashMode.DROP_ALL));
    for (CrashMode mode : CrashMode.values()) {
      if (mode != CrashMode.DROP_ALL) {
        all.add(Optional.of(mode));
      }
    }
    if (!fault.isCrash()) {
      all.add(Optional.empty());
    }
    return all;
  }

  private static String way(Fault fault, Optional<CrashMode> aftermath) {
    return fault + ", " + aftermath.map(CrashMode::name).orElse("restart");
  }

  /**
   * Tests every fault of every call with every aftermath, and records which ones the store
   * survived. If a crash finds nothing to undo, crashes in the other modes would leave the same
   * disk, so they are not repeated.
   */
  public void each(List<Call> calls, Trial trial) throws IOException {
    for (int i = 0; i < calls.size(); i++) {
      Call call = calls.get(i);
      for (Fault fault : call.faults()) {
        List<Optional<CrashMode>> all = aftermaths(fault);
        boolean undone = trial.run(i + 1, fault, all.get(0));
        for (Optional<CrashMode> aftermath : all.subList(1, all.size())) {
          if (undone || aftermath.isEmpty()) {
            trial.run(i + 1, fault, aftermath);
          }
        }
        all.forEach(aftermath -> survived(call, fault, aftermath));
      }
    }
  }

  private void survived(Call call, Fault fault, Optional<CrashMode> aftermath) {
    String key = key(call.place(), call.method());
    if (call.changes()) {
      changing.add(key);
    }
    hits.computeIfAbsent(key, k -> new TreeMap<>()).merge(way(fault, aftermath), 1, Integer::sum);
  }

  /**
   * Asserts that every line has met every fault with every aftermath. A call that opens a file need
   * not create it.
   */
  public void demandAll() {
    List<String> missing = new ArrayList<>();
    methods.forEach(
        (key, method) -> {
          boolean changes = changing.contains(key) || CHANGES.contains(method);
          for (Fault fault : new Call(key, method, changes).faults()) {
            for (Optional<CrashMode> aftermath : aftermaths(fault)) {
              if (!hits.getOrDefault(key, new TreeMap<>()).containsKey(way(fault, aftermath))) {
                missing.add(key + ": " + way(fault, aftermath));
              }
            }
          }
        });
    assertThat(missing).as("faults that no test has caused").isEmpty();
    assertThat(hits.keySet()).as("lines that have met a fault").isEqualTo(methods.keySet());
  }

  private static final List<String> CHANGES =
      List.of(
          "writeAt",
          "truncate",
          "sync",
          "rename",
          "delete",
          "deleteDirectory",
          "createDirectories",
          "syncDirectory");

  /**
   * Returns the table, with one line of code in each row and a dash where a fault is impossible.
   */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(String.format("%-52s", "faults survived"));
    for (Fault fault : Fault.values()) {
      text.append(String.format("%13s", fault));
    }
    for (Map.Entry<String, TreeMap<String, Integer>> line : hits.entrySet()) {
      text.append(String.format("%n%-52s", line.getKey()));
      for (Fault fault : Fault.values()) {
        int sum =
            line.getValue().entrySet().stream()
                .filter(way -> way.getKey().startsWith(fault + ","))
                .collect(Collectors.summingInt(Map.Entry::getValue));
        text.append(String.format("%13s", sum == 0 ? "-" : sum));
      }
    }
    return text.toString();
  }
}
