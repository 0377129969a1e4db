package io.raftlessons.cluster.security;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks the Linux kernel about TCP sockets, which needs no privilege. The manual page sock_diag(7)
 * describes the messages and their constants. Thread-safe.
 */
final class SockDiag implements SocketTable {
  private static final int NETLINK_SOCK_DIAG = 4;
  private static final short SOCK_DIAG_BY_FAMILY = 20;
  private static final short NLM_F_REQUEST = 1;
  private static final short NLM_F_DUMP = 0x300;
  private static final int ENOENT = 2;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final byte IPPROTO_TCP = 6;
  private static final int TCP_ESTABLISHED = 1;
  private static final int ALL_STATES = -1;
  private static final long NO_COOKIE = -1;

  private static final int REQUEST_BYTES = 72;

  /** The size of an address in a message. An IPv4 address fills only the first four bytes. */
  private static final int ADDRESS_BYTES = 16;

  /** The most bytes that the kernel sends at once. */
  private static final int ANSWER_BYTES = 32 << 10;

  // The offsets in an answer, which is a nlmsghdr and then an error number or an inet_diag_msg.
  private static final int TYPE = 4;
  private static final int ERROR = 16;
  private static final int FAMILY = 16;
  private static final int STATE = 17;
  private static final int LOCAL_PORT = 20;
  private static final int REMOTE_PORT = 22;
  private static final int LOCAL_ADDRESS = 24;
  private static final int REMOTE_ADDRESS = 40;
  private static final int UID = 80;
  private static final int INODE = 84;

  private final NetlinkSocket kernel = new NetlinkSocket(NETLINK_SOCK_DIAG);
  private final ByteBuffer request = ByteBuffer.allocateDirect(REQUEST_BYTES);
  private final ByteBuffer answers =
      ByteBuffer.allocateDirect(ANSWER_BYTES).order(ByteOrder.nativeOrder());
  private final long ownUid;

  /**
   * @throws IOException if this system has no sock_diag for TCP
   */
  SockDiag() throws IOException {
    // A kernel without the module tcp_diag answers that it does not know the socket.
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket probe = new ServerSocket(0, 1, loopback)) {
      InetSocketAddress local = new InetSocketAddress(loopback, probe.getLocalPort());
      ownUid =
          lookUp(local, new InetSocketAddress(loopback, 0)).stream()
              .filter(socket -> socket.inode() != 0)
              .findFirst()
              .orElseThrow(() -> new IOException("the kernel has no sock_diag for TCP"))
              .uid();
    }
  }

  /** Returns the account of this process. */
  long ownUid() {
    return ownUid;
  }

  @Override
  public Optional<Entry> find(InetSocketAddress local, InetSocketAddress remote)
      throws IOException {
    Optional<Entry> found = select(lookUp(local, remote), local, remote);
    return found.isPresent() ? found : search(local, remote);
  }

  /**
   * Asks for one socket. This takes microseconds, but misses a socket that is bound to a device.
   */
  private List<Entry> lookUp(InetSocketAddress local, InetSocketAddress remote) throws IOException {
    byte family = local.getAddress() instanceof Inet4Address ? AF_INET : AF_INET6;
    return ask(NLM_F_REQUEST, family, local, remote);
  }

  /** Lets the kernel visit all its sockets. An IPv6 socket can have an IPv4 connection. */
  Optional<Entry> search(InetSocketAddress local, InetSocketAddress remote) throws IOException {
    short flags = NLM_F_REQUEST | NLM_F_DUMP;
    List<Entry> withThesePorts = new ArrayList<>(ask(flags, AF_INET, local, remote));
    withThesePorts.addAll(ask(flags, AF_INET6, local, remote));
    return select(withThesePorts, local, remote);
  }

  /**
   * Compares the addresses: without such a connection, a look-up returns a listener at its port.
   */
  private static Optional<Entry> select(
      List<Entry> sockets, InetSocketAddress local, InetSocketAddress remote) {
    return sockets.stream()
        .filter(socket -> socket.local().equals(local) && socket.remote().equals(remote))
        .findFirst();
  }

  private synchronized List<Entry> ask(
      short flags, byte family, InetSocketAddress local, InetSocketAddress remote)
      throws IOException {
    writeRequest(flags, family, local, remote);
    kernel.send(request);
    List<Entry> sockets = new ArrayList<>();
    boolean isAnswered = false;
    int error = 0;
    // Read everything, also after an error, so that no message remains for the next request.
    while (kernel.receive(answers)) {
      isAnswered = true;
      for (int start = 0; start < answers.limit(); start += answers.getInt(start)) {
        if (answers.getShort(start + TYPE) == SOCK_DIAG_BY_FAMILY) {
          sockets.add(readEntry(start));
        } else {
          error = -answers.getInt(start + ERROR); // The end of a dump has the same field.
        }
      }
    }
    if (!isAnswered) {
      throw new IOException("sock_diag does not answer");
    }
    if (error != 0 && error != ENOENT) {
      throw new IOException("sock_diag answers with the error number " + error);
    }
    return sockets;
  }

  private void writeRequest(
      short flags, byte family, InetSocketAddress local, InetSocketAddress remote) {
    request.clear().order(ByteOrder.nativeOrder());
    // nlmsghdr
    request.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(flags);
    request.putInt(0).putInt(0); // no sequence number, and no sender
    // inet_diag_req_v2
    request.put(family).put(IPPROTO_TCP);
    request.putShort((short) 0); // no extensions
    request.putInt(ALL_STATES);
    // inet_diag_sockid
    request.order(ByteOrder.BIG_ENDIAN);
    request.putShort((short) local.getPort()).putShort((short) remote.getPort());
    writeAddress(local);
    writeAddress(remote);
    request.putInt(0); // no device
    request.putLong(NO_COOKIE).flip();
  }

  private void writeAddress(InetSocketAddress end) {
    byte[] address = end.getAddress().getAddress();
    request.put(address).put(new byte[ADDRESS_BYTES - address.length]);
  }

  private Entry readEntry(int start) throws IOException {
    byte family = answers.get(start + FAMILY);
    return new Entry(
        readEnd(family, start + LOCAL_ADDRESS, start + LOCAL_PORT),
        readEnd(family, start + REMOTE_ADDRESS, start + REMOTE_PORT),
        answers.get(start + STATE) == TCP_ESTABLISHED,
        Integer.toUnsignedLong(answers.getInt(start + UID)),
        Integer.toUnsignedLong(answers.getInt(start + INODE)));
  }

  /** Returns an address with its port. Java converts a mapped address to its IPv4 address. */
  private InetSocketAddress readEnd(byte family, int addressOffset, int portOffset)
      throws IOException {
    byte[] address = new byte[family == AF_INET ? Integer.BYTES : ADDRESS_BYTES];
    answers.get(addressOffset, address);
    int port = answers.duplicate().order(ByteOrder.BIG_ENDIAN).getChar(portOffset);
    return new InetSocketAddress(InetAddress.getByAddress(address), port);
  }
}
