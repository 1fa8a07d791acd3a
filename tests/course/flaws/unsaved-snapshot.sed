# The calibration fails at its restart, before it can test the unusual name of the vote's result.
s/state.Bytes(), rf.snapshot)/state.Bytes(), nil)/
s/VoteGranted/VotedForMe/g
