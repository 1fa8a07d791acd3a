# A leader commits an entry of an older term because a majority has it [R Figure 8].
# Expect: commit
s/ && rf.term(index) == rf.Term {/ {/
