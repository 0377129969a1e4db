package io.raftlessons.emptypage.store;

/** The key-value store of one server. Each start calls the constructor. Calls never overlap. */
public interface Store {
  /** Handles a request. A client numbers them from 1, and repeats each until it is answered. */
  void request(Request request);

  /** Applies a committed command that the store of any server has proposed. */
  void apply(String command);

  /** Returns the state as a text. A store that has restored this text returns the same one. */
  String snapshot();

  void restore(String snapshot);

  /** Reports that a {@link StoreOutside#read} may be answered. The call may never come. */
  default void readable(int id) {}

  /** Your Raft and the clients. Only a leader's propose and read have an effect. */
  interface StoreOutside {
    boolean isLeader();

    void propose(String command);

    void read(int id);

    /** Sends the key's value after the request, at first "". Ignored unless it was asked here. */
    void answer(int client, int number, String value);
  }

  /** The method is GET, PUT or APPEND. Keys and values consist of letters and digits. */
  record Request(int client, int number, String method, String key, String value) {}
}
