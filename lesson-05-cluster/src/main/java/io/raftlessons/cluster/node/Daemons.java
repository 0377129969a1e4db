package io.raftlessons.cluster.node;

/** Makes threads that do not keep the process alive. */
final class Daemons {
  private Daemons() {}

  static Thread create(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  static void start(Runnable task, String name) {
    create(task, name).start();
  }
}
