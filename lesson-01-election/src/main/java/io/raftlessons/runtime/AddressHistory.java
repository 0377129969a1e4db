package io.raftlessons.runtime;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The address that is configured for each peer, and the addresses that it has replaced. A machine
 * that was taken out of the group may still run at such an address. Thread-safe.
 */
final class AddressHistory {
  /** How many former addresses of all peers are remembered. The oldest is forgotten first. */
  private static final int MAX_FORMER = 1024;

  private record Former(String id, Address address) {}

  private final Map<String, Address> current = new HashMap<>();
  private final Set<Former> former = new LinkedHashSet<>();

  /**
   * Sets the address of a peer, and returns whether the address has changed.
   *
   * @param address null if the peer was removed
   */
  synchronized boolean set(String id, @Nullable Address address) {
    Address old = address == null ? current.remove(id) : current.put(id, address);
    if (old == null) {
      return address != null;
    }
    if (old.equals(address)) {
      return false;
    }
    addFormer(id, old);
    return true;
  }

  /** Records an address that a peer had before its present one. */
  synchronized void addFormer(String id, Address address) {
    former.add(new Former(id, address));
    if (former.size() > MAX_FORMER) {
      former.remove(former.iterator().next());
    }
  }

  synchronized boolean isCurrent(String id, Address address) {
    return address.equals(current.get(id));
  }

  /** Returns whether a peer once had this address, and is now configured with another one. */
  synchronized boolean isReplaced(String id, Address address) {
    return current.containsKey(id)
        && !isCurrent(id, address)
        && former.contains(new Former(id, address));
  }
}
