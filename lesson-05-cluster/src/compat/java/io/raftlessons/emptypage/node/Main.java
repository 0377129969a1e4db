package io.raftlessons.emptypage.node;

/**
 * Starts the key-value store under its name of version 0.10.
 *
 * @deprecated use {@link io.raftlessons.kvstore.Main}
 */
@Deprecated
public final class Main {
  private Main() {}

  public static void main(String[] args) throws InterruptedException {
    // This command has always replaced a wrong length of the ticks, instead of refusing it.
    System.setProperty("tick", Integer.toString(Math.max(1, Integer.getInteger("tick", 10))));
    io.raftlessons.kvstore.Main.main(args);
  }
}
