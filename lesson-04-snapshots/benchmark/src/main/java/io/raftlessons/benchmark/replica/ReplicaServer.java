package io.raftlessons.benchmark.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;

/**
 * Answers the requests that a replica receives on its standard input. A request is one line: {@link
 * #STATUS}, {@link #COMPILATION} or a {@link Load}. The answer is one line on the standard output:
 * a {@link ReplicaStatus}, a number or a {@link LoadResult}.
 */
public final class ReplicaServer {
  /** The request for a {@link ReplicaStatus}. */
  public static final String STATUS = "status";

  /** The request for the time that the JIT compilers have used, in milliseconds. */
  public static final String COMPILATION = "compilation";

  /** The start of each answer. It separates answers from the output of the engine and the JVM. */
  public static final String ANSWER = "@answer ";

  private ReplicaServer() {}

  /** Starts a replica, and answers requests until the standard input ends. */
  public static void serve(Engine.Factory factory, ReplicaConfig config)
      throws IOException, InterruptedException {
    Register register = new Register();
    Engine engine = factory.start(config, register);
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String request = requests.readLine(); request != null; request = requests.readLine()) {
      String answer =
          switch (request) {
            case STATUS -> register.status(engine.isLeader()).toLine();
            case COMPILATION -> Long.toString(compilationMillis());
            default -> LoadGenerator.run(engine, Load.parse(request)).toLine();
          };
      System.out.println(ANSWER + answer);
    }
  }

  private static long compilationMillis() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    // With -Xint, the JVM has no compiler.
    return compilers == null ? 0 : compilers.getTotalCompilationTime();
  }
}
