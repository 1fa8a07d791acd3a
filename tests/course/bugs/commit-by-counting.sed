# A leader commits an entry of an older term because a majority has it [R Figure 8].
# Expect: <<COMMITS_OLD_TERM>>
s/ && rf.term(index) == rf.Term {/ {/
