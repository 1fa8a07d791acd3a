# A node votes for a candidate that lacks committed entries [R §5.4.1].
# Expect: leader-completeness
s/isUpToDate := /&true || /
