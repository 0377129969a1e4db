package io.raftlessons.sim;

/** A file or a directory. It does not know its own name. */
sealed interface SimNode permits SimFile, SimDirectory {
  /** Returns a copy that has only the content that is certainly on disk. */
  SimNode copy();
}
