# A leader commits an entry of an older term because a majority has it [R Figure 8].
# Expect: by counting replicas
s/ && rf.term(index) == rf.Term {/ {/
