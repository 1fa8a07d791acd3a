# A candidate waits for one peer's vote before it asks the next peer.
# Expect: vote request to silent peer
s/^\tvotes := 1$/&; go func() {/
s/^\t\tgo func(peer/\t\tfunc(peer/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/}()/ }
