#!/bin/sh
# tests/compatibility/changed_structs.sh ARCHIVE FOLDER - build FOLDER/facts from recording_facts.c, as a later version
# might: with more members in recorded structs, and more values in recorded enums. ARCHIVE is this version's ringside.a.
set -eu
archive=$1 copy=$2
main=tests/compatibility/recording_facts.c
flags="-std=gnu23 -D_GNU_SOURCE -I. $(pkg-config --cflags libxxhash)"
libraries="$(pkg-config --libs libxxhash jansson) -lm"

# Only the sources that the program needs are copied and compiled. The linker's map names their objects.
# shellcheck disable=SC2086 # the flags are several words
${CC:-cc} $flags $main "$archive" -o "$copy/unchanged" -Wl,-Map="$copy/map",--unresolved-symbols=ignore-all
sources=$(sed -n 's/^[^ ].*ringside\.a(\(.*\)\.o).*/\1.c/p' "$copy/map" | sort -u |
    while read -r name; do find base shm check fault replay -name "$name"; done)
# shellcheck disable=SC2086
{ find base shm check fault node replay tests/compatibility -name '*.h'; printf '%s\n' $main $sources; } |
    xargs cp --parents -t "$copy"

next() { grep -c "^$1 " tests/replay/record/recorded_numbers.txt; }
reason=$(next violation_reason) kind=$(next trace_kind) verb=$(next verb)
cd "$copy"

# edit FILE SCRIPT: change a file, and fail if the script does not apply.
edit() {
    sed -i.old "$2" "$1"
    if cmp -s "$1" "$1.old"; then echo "changed_structs.sh: '$2' has not changed $1" >&2 && exit 1; fi
}

# Each new member comes first, so all others move.
add_member() { edit "$1" "s/^struct $2 {/& uint64_t added;/"; }
add_member shm/status_page.h status_page
add_member base/results/violation.h violation
add_member base/raft/preview_entry.h preview_entry
add_member base/events/link_rule.h link_rule
add_member base/events/message_event.h message_event
edit shm/process_page.h 's/DEATH_TEXT 256/DEATH_TEXT 128/; s/uint64_t alive;/bool alive;/'

# Some of them are also recorded, far enough beyond the fields that this version has.
add_field() { edit replay/format/record_tables.c "/ $1_fields\[\] = {/,/^};/s/^};/FIELD($2, 9000, 8) };/"; }
add_field header violation.added
add_field peer page.added
add_field link link.rule.added
add_field text entry.added
edit replay/format/record_tables.c 's/^    EVENT(, 0),/& RETIRED(added, 56, 8),/'
edit replay/record/recording_save.c 's/^    uint8_t \*start = xmalloc/struct recording_header copy = *header; copy.violation.added = 1; header = \&copy; &/'

# Each new row also comes first.
edit base/results/violation_reason.h "s/^#define VIOLATION_LIST(X)/& X(ADDED, $reason, ONE_VOTE, USUAL)/"
edit base/events/trace_event.h "s/^#define TRACE_LIST(X)/& X(ADDED, $kind, VOTE, MAIN, OWN, 0)/"
edit fault/command.h "s/^#define VERB_LIST(X)/& X(ADDED, $verb, \"added\", nothing, NO_PEERS, NO_FAULT, \"\", 0, 0, \"\", RAFT, \"\", \"\")/"

# shellcheck disable=SC2086
${CC:-cc} $flags -w $main $sources -o facts $libraries
