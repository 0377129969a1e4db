package io.raftlessons.course.lab;

class ElectionBugsTest extends BugSuite {}
