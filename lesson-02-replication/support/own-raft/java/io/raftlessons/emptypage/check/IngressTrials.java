package io.raftlessons.emptypage.check;

final class IngressTrials implements Trials {
  IngressTrials(Implementation implementation) {}

  @Override
  public int withoutFaults() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Trial play(long number) {
    throw new UnsupportedOperationException();
  }
}
