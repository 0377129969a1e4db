package io.raftlessons.snapshots;

import io.raftlessons.course.lab.BugSuite;

class SnapshotsBugsTest extends BugSuite {}
