#!/bin/sh
# tests/vocabulary.sh [DIR] - find words that Ringside no longer uses (see docs/glossary.md) in file names, code,
# comments, plans and documents. Prints one line for each place, and exits with 1 if there are any. Run by `make tidy`
# and tests/vocabulary_test.c.
cd "${1:-$(dirname "$0")/..}" || exit 1
export LC_ALL=C
# Old words and their replacements.
words='trails?:trace bells?:doorbell excerpts?:preview keepers?:recorder ledgers?:oracle
       tapes?:timeline dials?:slider boards?:status_page
       evidence:artifacts tall(y|ies):counters act_kind:action_kind canon:symmetry
       link_course:unreliable_mode ask_ns:retry_ns recipes?:history_options
       trace_taken:trace_received'
# Comments and documents may use these words in their ordinary sense, but identifiers and messages may not.
terms='players?:interpreter transitions?:trace_event travels?:in_flight orders:control_page by.hand:manual asking:pending'
# These old words are also common English words, so messages may contain them, but identifiers may not. Three old words
# remain in another sense: the `tail` of a ring, the `lanes` of a diagram, and a `word` of a command or of memory.
names='(notes|note_[a-z]+|struct.note):trace_event li(fe|ves):incarnation (hands|[a-z]+_hand|hand_[a-z]+|struct.hand):manual
       (log_tails?|struct.tail):log_cache said:counters callers?:client
       guests?:client stages?:backend carry:execute asked:pending_operation questions?:pending_operation
       tells?:describe told:describe judg(e[sd]?|ing):checker facts?:invariant spoils?:corrupt verb_lose:verb_drop
       verb_double:verb_dup lanes_text:space_time_text'
accepted="(base/deprecated|tests/vocabulary)" # these files list the old names, so they may contain them
files=$(find base shm node check fault bugs sim viz cluster ctl tests plans docs examples README.md CONTRIBUTING.md \
    -path tests/fuzz/corpus -prune -o -type f -print 2>/dev/null)

# Collect the code without its comments. Continuation lines of a comment begin with ` * `.
text=$(mktemp) || exit 1
identifiers=$(mktemp) || exit 1
all=$(mktemp) || exit 1
trap 'rm -f "$all" "$text" "$identifiers"' EXIT
grep -n '' /dev/null $(printf '%s\n' $files | grep '\.[ch]$' | grep -vE "^$accepted") |
    sed -E 's,/\*.*\*/,,g; s,/\*.*,,; /^[^:]*:[0-9]*: +\* /d' >"$text"
sed -E 's/"([^"\\]|\\.)*"//g' "$text" >"$identifiers"
found=0
report() { # arguments: WORD:REPLACEMENT, and the file to search
    # A word ends at an underscore, so that `trail` is found in `trail_open` but not in `trailing`.
    grep -iE "^[^:]*:[0-9]*:(.*[^a-z])?${1%:*}([^a-z]|$)" "$2" | sed "s,^,old word (use ${1#*:}): ," | grep . && found=1
}
grep -In '' /dev/null $(printf '%s\n' $files | grep -vE "^$accepted") >"$all"
# File names count as line 0.
printf '%s\n' $files | sed 's/.*/&:0:&/' | tee -a "$all" >>"$text"
printf '%s\n' $files | sed -n 's/.*\.[ch]$/&:0:&/p' >>"$identifiers"
set -f # the words are regular expressions, not file names
for pair in $words; do report "$pair" "$all"; done
for pair in $terms; do report "$pair" "$text"; done
for pair in $names; do report "$pair" "$identifiers"; done
exit $found
