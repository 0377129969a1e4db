package io.raftlessons.substitutes.java.util.concurrent;

import java.util.ArrayDeque;

/** A queue for one thread. */
@SuppressWarnings("serial")
public final class ConcurrentLinkedQueue<T> extends ArrayDeque<T> {}
