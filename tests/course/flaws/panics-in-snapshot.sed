# The calibration ends at its first snapshot.
s/^func (rf \*Raft) Snapshot(.*/& panic("not written yet")/
