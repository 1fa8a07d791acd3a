# A node votes for a candidate that lacks committed entries [R §5.4.1].
# Expect: <<WINNER_LACKS>>
s/isUpToDate := /&true || /
