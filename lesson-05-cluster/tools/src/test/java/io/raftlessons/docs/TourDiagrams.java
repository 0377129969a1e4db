package io.raftlessons.docs;

import io.raftlessons.docs.SequenceDiagram.Participant;

/** The sequence diagrams of lesson 5's tour. The numbers are those of the steps in its text. */
final class TourDiagrams {
  private static final Participant CURL = Participant.outside("curl");

  private TourDiagrams() {}

  static SequenceDiagram write() {
    var ingress = Participant.of("follower", "ingress, router", "Ingress", "Services", "Router");
    var forwarding = Participant.of("follower", "log", "Partition", "ForwardingGroup");
    var leader = Participant.of("leader", "log", "ForwardedCalls", "Partition", "Sequencer");
    var copies = Participant.of("each node", "log, copies", "LogNode", "LogServer", "CopyStore");
    var machine =
        Participant.of("leader", "apply", "ClusterMachine", "KeyValueMachine", "BuiltInGate");
    return new SequenceDiagram("A write", CURL, ingress, forwarding, leader, copies, machine)
        .message(CURL, ingress, "1. Counter/x/add")
        .work(ingress, "2. choose the partition, and number the call")
        .message(ingress, forwarding, "append")
        .message(forwarding, leader, "3. Forward")
        .work(leader, "4. make a record, and give it an LSN")
        .message(leader, copies, "Store")
        .work(copies, "5. write and fsync")
        .message(copies, leader, "Stored")
        .work(leader, "6. commit with two of three replicas")
        .message(leader, machine, "7. apply, unless the call is a retry")
        .message(machine, leader, "result")
        .message(leader, forwarding, "8. ForwardReply")
        .message(forwarding, ingress, "result")
        .message(ingress, CURL, "200 OK");
  }

  static SequenceDiagram snapshot() {
    var schedule = Participant.of("each node", "log", "SnapshotSchedule", "Partitions");
    var taker =
        Participant.of(
            "each node", "apply, snapshot", "SnapshotTaker", "ClusterMachine", "NodeSnapshots");
    var archive = Participant.of("Raft leader", "archive", "Archive", "S3SnapshotStore");
    var bucket = Participant.outside("bucket");
    var restore = Participant.of("cluster restore", "main", "RestoreCommand", "Restoration");
    var node = Participant.of("each new node", "main", "NodeBuilder", "ClusterMachine");
    return new SequenceDiagram("A snapshot", schedule, taker, archive, bucket, restore, node)
        .message(schedule, taker, "1. a snapshot is due")
        .work(taker, "2. write the state to a file")
        .message(taker, schedule, "3. trim the logs")
        .message(archive, taker, "4. open the newest")
        .message(archive, bucket, "5. put both objects")
        .message(bucket, archive, "read them back")
        .message(archive, bucket, "put the new list")
        .event("All disks of the nodes are lost.")
        .message(bucket, restore, "6. download, verify")
        .message(restore, node, "write its directory")
        .message(restore, bucket, "claim the snapshots")
        .work(node, "7. start");
  }

  static SequenceDiagram serviceCall() {
    var calls = Participant.of("any node", "ingress, router", "RegisteredRoutes", "ServiceCalls");
    var log = Participant.of("leader", "log", "Partition");
    var machine = Participant.of("each node", "apply", "ServiceMachine", "Invocations", "Attempts");
    var invoker = Participant.of("leader", "services", "Invoker", "Attempt");
    var service = Participant.outside("service");
    return new SequenceDiagram("A call of a service", CURL, calls, log, machine, invoker, service)
        .message(CURL, calls, "1. Bank/order")
        .message(calls, log, "2. append Invoke")
        .message(log, machine, "3. create invocation")
        .message(machine, invoker, "event Ready")
        .message(invoker, service, "4. send the journal")
        .message(service, invoker, "5. an action")
        .message(invoker, log, "append Told")
        .message(log, machine, "6. add to journal")
        .message(machine, invoker, "event Notified")
        .message(invoker, service, "result of the action")
        .work(machine, "7. wait for a timer or another call")
        .message(service, invoker, "8. the output")
        .message(invoker, log, "append Told")
        .message(log, machine, "end invocation")
        .message(machine, calls, "event Ended")
        .message(calls, CURL, "200 OK");
  }
}
