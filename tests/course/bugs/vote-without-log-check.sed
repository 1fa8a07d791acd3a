# A node votes for a candidate that lacks committed entries [R §5.4.1].
# Expect: <<VOTES_FOR_OLDER_LOG>>
s/isUpToDate := /&true || /
