/** The network of "your own Raft": packets of protobuf, which gRPC carries between the servers. */
@NullMarked
package io.raftlessons.emptypage.network;

import org.jspecify.annotations.NullMarked;
