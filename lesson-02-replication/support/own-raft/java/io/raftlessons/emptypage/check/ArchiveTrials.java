package io.raftlessons.emptypage.check;

final class ArchiveTrials implements Trials {
  ArchiveTrials(Implementation implementation) {}

  @Override
  public int withoutFaults() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Trial play(long number) {
    throw new UnsupportedOperationException();
  }
}
