package io.raftlessons.substitutes.java.util.concurrent;

import java.util.LinkedHashSet;

/** A set for one thread. */
@SuppressWarnings("serial")
public final class CopyOnWriteArraySet<T> extends LinkedHashSet<T> {}
