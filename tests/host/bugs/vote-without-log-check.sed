# A node votes for a candidate that lacks committed entries [R §5.4.1].
# Its shrunk plan has up to 7 lines.
# Explained: granted=true
s/ and up_to_date$//
