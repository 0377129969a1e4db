package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.http.RequestFailure;
import java.util.Map;

/**
 * The state of a cluster, with the reasons why some nodes are missing in it.
 *
 * @param failures by the name of the node, or by the URL for {@link StatusReport#unknown}
 */
record Survey(StatusReport status, Map<String, RequestFailure> failures) {}
