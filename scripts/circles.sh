#!/bin/sh
# scripts/circles.sh OBJECT... - refuse folders that need each other at link time. Run by `make lint`.
# Every directory is a folder, and a circle inside one folder is allowed. Includes cannot show these circles, because a
# header may declare what a file in another folder defines. Prints the folders of each circle, and one symbol for each
# dependency between them, and then exits with 1.
export LC_ALL=C
symbols=$(nm --print-file-name --portability --extern-only "${@:?usage: $0 OBJECT...}") || exit 1

# Each line is: a folder, another folder that it needs, and an example.
needs=$(echo "$symbols" | awk '
    function folder(path) { sub(/\/?[^\/]*$/, "", path); return path == "" ? "." : path }
    { sub(/:$/, "", $1) }
    $3 == "U" { user[++count] = $1; symbol[count] = $2; next }
    { owner[$2] = $1 }
    END { for (i = 1; i <= count; i++) {
              if (!(symbol[i] in owner)) continue
              from = folder(user[i]); to = folder(owner[symbol[i]])
              if (from != to && !seen[from, to]++) print from, to, user[i] " uses " symbol[i] " of " owner[symbol[i]] } }')

errors=$(echo "$needs" | cut -d ' ' -f 1,2 | tsort 2>&1 >/dev/null) && exit 0

# tsort names the folders of each circle, one to a line, after a line that ends with a colon.
echo "these folders need each other:"
{ echo "$errors"; echo "$needs"; } |
    awk '$1 == "tsort:" { if (/:$/) circles++; else is_in[circles, $2] = 1; next }
         { for (i = 1; i <= circles; i++) if ((i, $1) in is_in && (i, $2) in is_in) { $1 = $2 = ""; print; next } }'
exit 1
