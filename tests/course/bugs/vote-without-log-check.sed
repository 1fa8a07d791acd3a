# A node votes for a candidate that lacks committed entries [R §5.4.1].
# Expect: became leader of term .* was committed
s/isUpToDate := /&true || /
