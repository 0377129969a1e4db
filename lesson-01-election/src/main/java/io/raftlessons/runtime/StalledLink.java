package io.raftlessons.runtime;

/** A direction in which large messages do not arrive. Both servers are named by their ids. */
public record StalledLink(String from, String to) {}
