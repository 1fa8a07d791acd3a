# A candidate waits for one peer's vote before it asks the next peer.
# Expect: sequential vote requests
s/^\tvotes := 1$/&; go func() {/
s/^\t\tgo func(peer/\t\tfunc(peer/
/^\t\t}(rf.peers\[i\])$/ { n; s/$/}()/ }
