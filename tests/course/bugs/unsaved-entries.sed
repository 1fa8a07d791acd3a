# A follower does not save the entries that it acknowledges.
# Expect: acknowledged entry [0-9]* in .* of Save
/args.Entries\[i:\]/ { n; s/rf.persist()// }
