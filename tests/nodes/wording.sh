# tests/nodes/wording.sh - lets scripts name a violation instead of quoting it. Source it in the top folder.
violations=$(printf '#include "base/violation.h"\n#define ROW(name, kind, text) @name text\nVIOLATION_LIST(ROW)\n' |
    gcc -E -P -I. - | tr @ '\n')

# worded PATTERN: print PATTERN for grep. <<ROW>> alone stands for that row of VIOLATION_LIST, with any values.
worded() {
    case $1 in
    '<<'*'>>') printf '%s\n' "$violations" | sed -n "s/^$(echo "$1" | tr -d '<>') \"\(.*\)\" *$/\1/p" |
        sed 's/" *"//g; s/{[^}]*}/.*/g' | grep . || echo "there is no row $1" ;;
    *) printf '%s\n' "$1" ;;
    esac
}
