package io.raftlessons.substitutes.tools.jackson.databind.json;

/** The type of a constant in {@link io.raftlessons.cluster.log.Chain}. */
public final class JsonMapper {}
