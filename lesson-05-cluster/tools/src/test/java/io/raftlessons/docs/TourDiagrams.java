package io.raftlessons.docs;

import io.raftlessons.docs.SequenceDiagram.Participant;

/** The sequence diagrams of the tours. The numbers are those of the sections in their texts. */
final class TourDiagrams {
  private static final Participant CURL = Participant.outside("curl");
  private static final Participant CALLER = Participant.outside("caller");

  private TourDiagrams() {}

  static SequenceDiagram election() {
    var disk = Participant.of("s2", "io", "HardStateWriter");
    var driver = Participant.of("s2", "raft", "Driver", "GroupCommit");
    var core = Participant.of("s2", "raft", "RaftCore", "Election", "Heartbeats");
    var voter = Participant.of("s1", "raft", "Driver", "RaftCore", "Election");
    var voterDisk = Participant.of("s1", "io", "HardStateWriter");
    return new SequenceDiagram("An election", disk, core, driver, voter, voterDisk)
        .message(driver, core, "1. the timer expires")
        .message(core, driver, "send now")
        .message(driver, voter, "PreVote, term 8")
        .work(voter, "2. compare the terms")
        .message(voter, driver, "yes")
        .message(driver, core, "3. campaign")
        .message(core, driver, "save, and then send")
        .message(driver, disk, "4. write term 8 and the vote for s2")
        .message(disk, driver, "synced")
        .message(driver, voter, "RequestVote")
        .message(driver, core, "count its own vote")
        .message(voter, voterDisk, "5. write the vote")
        .message(voterDisk, voter, "synced")
        .message(voter, driver, "vote granted")
        .message(driver, core, "6. two votes: lead")
        .message(core, driver, "send now")
        .message(driver, voter, "AppendEntries");
  }

  static SequenceDiagram command() {
    var machine = Participant.of("s1", "apply", "Applier", "StateMachine");
    var leader = Participant.of("s1", "raft", "Replication", "Followers", "Reads");
    var disk = Participant.of("s1", "io", "LogStore");
    var follower = Participant.of("s2", "raft", "Replication");
    var followerDisk = Participant.of("s2", "io", "LogStore");
    return new SequenceDiagram(
            "A write and a read", CALLER, machine, leader, disk, follower, followerDisk)
        .message(CALLER, leader, "1. apply x")
        .message(leader, follower, "2. AppendEntries with entry 2")
        .message(leader, disk, "3. write entry 2")
        .message(disk, leader, "synced")
        .message(follower, followerDisk, "4. write entry 2")
        .message(followerDisk, follower, "synced")
        .message(follower, leader, "acknowledge entry 2")
        .work(leader, "5. commit with two of three disks")
        .message(leader, machine, "6. apply entry 2")
        .message(machine, leader, "result")
        .message(leader, CALLER, "the future completes")
        .message(CALLER, leader, "7. read")
        .message(leader, follower, "heartbeat of round 1")
        .message(follower, leader, "8. reply to round 1")
        .message(leader, machine, "query at index 2")
        .message(machine, CALLER, "[x]");
  }

  static SequenceDiagram members() {
    var membership = Participant.of("s1", "raft", "Membership", "Staging");
    var log = Participant.of("s1", "raft", "Replication", "Followers");
    var voters = Participant.of("s2 and s3", "raft", "Replication", "Membership", "Election");
    var newcomer = Participant.of("s4", "raft", "Replication", "Membership");
    return new SequenceDiagram("A change of members", CALLER, membership, log, voters, newcomer)
        .message(CALLER, membership, "1. addVoter s4")
        .message(membership, log, "2. s4 as a nonvoter")
        .message(log, voters, "entry 4")
        .message(voters, log, "acknowledge")
        .message(log, newcomer, "3. entries 1 to 4")
        .message(newcomer, log, "acknowledge")
        .message(membership, log, "4. promote s4")
        .message(log, voters, "entry 5, also to s4")
        .message(voters, log, "acknowledge")
        .message(log, membership, "5. committed")
        .message(membership, CALLER, "s1 s2 s3 s4")
        .message(CALLER, membership, "6. removeServer s1")
        .message(membership, log, "remove s1")
        .message(log, voters, "entry 6, also to s4")
        .message(voters, log, "acknowledge")
        .message(log, membership, "committed")
        .message(membership, CALLER, "s2 s3 s4")
        .message(membership, voters, "TimeoutNow to s2, and step down")
        .work(voters, "7. s2 wins term 3");
  }

  static SequenceDiagram install() {
    var machine = Participant.of("s2", "apply", "Applier", "StateMachine");
    var files = Participant.of("s2", "snapshot", "SnapshotTaker", "SnapshotIo", "SnapshotStore");
    var leader = Participant.of("s2", "raft", "Snapshots", "Replication", "Outgoing");
    var follower = Participant.of("s3", "raft", "Snapshots", "Replication", "Incoming");
    var followerFiles = Participant.of("s3", "snapshot", "SnapshotIo", "SnapshotStore");
    var followerMachine = Participant.of("s3", "apply", "Applier", "StateMachine");
    return new SequenceDiagram(
            "A snapshot for a follower",
            machine,
            files,
            leader,
            follower,
            followerFiles,
            followerMachine)
        .message(machine, files, "1. a view at index 7")
        .work(files, "2. write and publish")
        .message(files, leader, "taken")
        .work(leader, "3. delete entries 1 to 7")
        .message(leader, follower, "4. how many bytes?")
        .message(follower, leader, "0 bytes")
        .message(leader, files, "5. LoadChunk")
        .message(files, leader, "chunkLoaded")
        .message(leader, follower, "a chunk of 6 bytes")
        .message(follower, followerFiles, "6. StoreChunk")
        .message(followerFiles, follower, "chunkStored")
        .message(follower, followerFiles, "7. Restore")
        .message(followerFiles, followerMachine, "a b c")
        .message(followerMachine, follower, "restored")
        .work(follower, "reset the log")
        .message(follower, leader, "8. installed")
        .message(leader, follower, "entries from 8 on");
  }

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
