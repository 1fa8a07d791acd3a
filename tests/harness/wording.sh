# tests/harness/wording.sh - lets scripts name a violation instead of quoting it. Source it in the top folder.
# shellcheck shell=sh
# One line for each violation: its name, and its text as string literals.
violations=$(tr -d '\n' <base/words/violation_words.c | sed 's/\[VIOLATION_\([A-Z_]*\)\] = */\n\1 /g' | sed 's/",[^"]*$/"/')

# worded PATTERN: print PATTERN for grep. <<NAME>> alone stands for the rows of VIOLATION_LIST that begin with NAME.
worded() {
    case $1 in
    '<<'*'>>')
        rows=$(printf '%s\n' "$violations" | sed -n "s/^$(echo "$1" | tr -d '<>')[A-Z_]* \"\(.*\)\" *$/\1/p" |
            paste -s -d '|' | sed 's/" *"//g; s/{[^}]*}/.*/g; s/|/\\|/g')
        printf '\\(%s\\)\n' "${rows:-there is no row $1}" ;;
    *) printf '%s\n' "$1" ;;
    esac
}
