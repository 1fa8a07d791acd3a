# A candidate waits for one peer's vote before it asks the next peer.
# Expect: for its vote, but not at once
s/^\tvotes := 1$/&; go func() {/
s/^\t\tgo func(peer/\t\tfunc(peer/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/}()/ }
