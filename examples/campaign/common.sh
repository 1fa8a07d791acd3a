# shellcheck shell=bash
# The part of a campaign that is the same for all engines (README.md). An engine's script defines these
# functions, and calls run_campaign:
#   check_engine exit if a program or a setting is missing
#   submit I...  start `bash $job/shard.sh I/$shards` for each I, as a job called $name
#   states       print a word for each task that has not ended, or - for the whole job; fail if there is no answer
#   fetch        put the output of each task that has ended into $inbox, unless the engine writes it there
#   remove       end the job, if there is one, and delete it
set -euo pipefail
shopt -s nullglob
SHARD_SECONDS=60
FIRST_RUN=(--for 0s --jobs 1 --no-shrink --no-blame)
SHARDS_MAX=1000 # Slurm's default limit for an array

say() { echo "$*" >&2; }
die() { say "${0##*/}: $*"; exit 1; }
needs() { for program; do command -v "$program" >/dev/null || die "cannot find $program in PATH"; done; }
fetch() { :; }

# ---- preparing ----

# Divide the arguments into $options for the shards, and $merge_options.
read_arguments() {
    options=() merge_options=()
    (($# > 0)) || die "expected the options of ringside sim, such as --seeds 1..100000"
    for variable in SHARDS WORKERS; do
        [[ ${!variable:-1} =~ ^[1-9][0-9]*$ ]] || die "invalid $variable '${!variable}' (expected a number from 1)"
    done

    while (($# > 0)); do
        [[ ! $1 =~ ^--(json|junit|node|course|go)= ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
        case ${1%%=*} in
        -h | --help) sed -n '2,/^$/s/^# \?//p' "$0"; exit ;;
        -v | --verbose | --tap) merge_options+=("$1") ;;
        --json | --junit) (($# > 1)) || die "$1 expects a file"; merge_options+=("$1" "$2"); shift ;;
        - | --shard | --merge | --show | --debug | --record | --log | --history | --html | --cast | --lanes | --phases)
            die "'${1%%=*}' works only with ringside sim itself" ;;
        /*) if [[ -e $1 ]]; then options+=("./$(realpath -s --relative-to=. "$1")"); else options+=("$1"); fi ;;
        *) options+=("$1") ;;
        esac
        shift
    done
}

# A short run on this machine checks the options, and yields the fingerprint and the speed.
run_trial() {
    local time=2s all=()
    [[ -z ${SHARDS:-} ]] || time=0s
    [[ " ${options[*]}" != *" --seeds"* ]] || all=(--all)
    trial=$scratch/trial.json
    TMPDIR=$scratch ringside sim --json "$trial" "${options[@]}" --for $time --jobs 1 "${all[@]}" --no-shrink --no-blame \
        >/dev/null 2>"$scratch/errors" || true
    [[ -s $trial && $(jq '.fingerprint and .stopped_by != "error"' "$trial") == true ]] || die "$(<"$scratch/errors")"
}

behavior() { jq -c '[.hash, .failures[].invariant]' "$1"; }

# A node may also depend on variables and on files that nobody has named. Its first run can reveal that.
# Set $first_run to the behavior of that run, or to nothing if it does not repeat.
observe_first_run() {
    local file
    for file in "$scratch"/{first,again}.json; do
        TMPDIR=$scratch ringside sim --json "$file" "${options[@]}" "${FIRST_RUN[@]}" &>/dev/null || true
    done
    first_run=$(behavior "$scratch/first.json")
    [[ $first_run == "$(behavior "$scratch/again.json")" ]] || first_run=""
}

# Print the files to send. Programs with an absolute path, such as interpreters, are expected on the workers.
list_inputs() {
    local path extra
    jq -r '.fingerprint.files[].path | select(startswith("/") | not)' "$trial" | while IFS= read -r path; do
        find -L "./$path" -maxdepth 0 -type f -print0
        find -L "./$path" -mindepth 1 -name '.*' -prune -o -type f \
            \( -name '*.go' -o -name '*.[chs]' -o -name 'go.*' -o -name modules.txt \) -print0
    done

    read -ra extra <<<"${FILES:-}"
    for path in "${extra[@]}"; do
        [[ -e $path ]] || die "FILES names $path, which does not exist"
        find -L "$path" \( -name .git -o -name __pycache__ -o -name ringside-campaigns \) -prune -o -type f -print0
    done
}

fingerprint() { jq -c '.fingerprint | [.version, ([.files[].hash] | unique)]' "$1"; }

# Its script deletes the job only when no shard is missing.
is_finished() { [[ -s $1/shards && ! -d $1/job ]]; }

# Name the folder $results after all that a result depends on, so that other code never finds these results.
pack_inputs() {
    local key first_run_passes number=1
    mkdir "$scratch/files"
    list_inputs | xargs -0r realpath -sz | LC_ALL=C sort -zu >"$scratch/list"
    tar -ch --null -T "$scratch/list" -P --transform 's|^/||' | tar -x -C "$scratch/files"
    key=$({
        printf '%s\0' "${options[@]}" "${SHARDS:-}" "${IMAGE:-}" "$first_run"
        fingerprint "$trial"
        sha256sum <"$(command -v ringside)"
        cd "$scratch/files" && cut -zc 2- ../list | xargs -0r sha256sum
    } | sha256sum)

    # The key cannot cover an installed module or a variable, so a finished campaign is never reused.
    results=ringside-campaigns/${key:0:10}
    while is_finished "$results"; do results=ringside-campaigns/${key:0:10}-$((++number)); done
    job=$results/job inbox=$results/inbox
    name=ringside-${results##*/}-$(cksum <<<"$UID $PWD" | cut -d ' ' -f 1)

    first_run_passes=$(jq '.from as $from | all(.results[0].failures[]; $from and .seed != $from)' "$trial")
    printf '%s\0' "$(pwd -P)" "$results" "$first_run_passes" "${options[@]}" >"$scratch/settings"
    tar -czf "$scratch/inputs.tgz" -C "$scratch" settings files
    cp "$(dirname "${BASH_SOURCE[0]}")/shard.sh" "$scratch"
}

unpack() { sed -n 's/^result: //p' | base64 -d | tar -xz --no-same-owner -C "$1"; }

# adds_no_failure A B: succeed if the result B has each kind of failure that A has.
adds_no_failure() { jq -es 'map([.failures[].invariant]) | .[0] - .[1] == []' "$1" "$2" >/dev/null; }

# If a file was not sent, each shard would blame the node for that, or test another program.
check_copy() {
    local copy=$scratch/1/result.json advice="in a copy of its files; name the others in FILES"
    bash "$scratch/shard.sh" 1/1 "${FIRST_RUN[@]}" | unpack "$scratch" 2>/dev/null || die "the command fails $advice"
    adds_no_failure "$copy" "$trial" || die "the command fails $advice"
    [[ $(fingerprint "$copy") == "$(fingerprint "$trial")" ]] || die "the command finds other code $advice"

    [[ -n $first_run && $first_run != "$(behavior "$copy")" ]] || return 0
    adds_no_failure "$scratch/first.json" "$copy" || die "the command fails here, but not $advice"
    # This is no error, because a correct node's runs may depend on its path.
    say "warning: the command runs differently $advice"
}

# The speed varies, so a resumed campaign must keep its first number.
count_shards() {
    [[ -s $results/shards ]] || jq "
        (.seconds / ([.runs, 1] | max) * .planned / $SHARD_SECONDS | ceil) as \$by_time
        | ([\$by_time, ${WORKERS:-$(nproc)}] | max) as \$wanted
        | [${SHARDS:-\$wanted, $SHARDS_MAX}, if .to then .to - .from + 1 else .planned end] | min" "$trial" >"$results/shards"
    shards=$(<"$results/shards")
}

# ---- collecting ----

# Turn each complete output into the folder $results/I. An empty file stays, so that it is not fetched again.
collect() {
    local output folder
    fetch
    for output in "$inbox"/*; do
        if [[ ! -s $output ]] || ! grep -qx 'result ends' "$output"; then continue; fi
        rm -rf "$scratch/new" && mkdir "$scratch/new"
        unpack "$scratch/new" <"$output" 2>/dev/null || { echo "${output##*/} has sent a damaged result" >"$output"; continue; }

        folder=$(ls "$scratch/new")
        if [[ $folder =~ ^[0-9]+$ && $(fingerprint "$scratch/new/$folder/result.json") == "$(fingerprint "$trial")" ]]; then
            cp -R "$scratch/new/$folder" "$results" # the user may have added files to that folder
            : >"$output"
        else
            echo "shard $folder ran with another version of Ringside or of your files" >"$output"
        fi
    done
}

missing_shards() {
    local gaps range
    gaps=$(ringside sim --merge "$results"/*/result.json --json - 2>/dev/null | jq -r '.missing_shards // empty | . + ","') || true
    gaps=${gaps:-1-$shards}
    for range in ${gaps//,/ }; do seq "${range%-*}" "${range#*-}"; done
}

failed_results() { grep -lF '"verdict":"failed"' "$results"/*/result.json /dev/null || true; }

# A terminal gets one line that changes, and a log gets a line for each change.
show_progress() {
    local files=("$results"/*/result.json) line
    line="${#files[@]} of $shards shards done, $(failed_results | wc -l) with failures"
    line+=$(sort <<<"$1" | uniq -c | awk '$2 != "-" { printf ", %s %s", $1, $2 }')
    if [[ -t 2 ]]; then printf '\r%.79s\e[K' "$line" >&2; elif [[ $line != "${shown:-}" ]]; then say "$line"; fi
    shown=$line
}

# Follow the job until it ends, or until standard input is closed.
poll_job() {
    local tasks
    trap '' INT
    while tasks=$(states </dev/null 2>/dev/null) || tasks=unanswered-request; [[ -n $tasks ]]; do
        collect </dev/null
        show_progress "$tasks"
        read -rt "${POLL_SECONDS:-5}" || (($? > 128)) || break
    done
}

# Bash 5.2 fails to run a trap if the signal arrives just before a $(...). So a child polls, and this shell only waits.
wait_for_job() {
    exec 9> >(poll_job)
    poller=$!
    wait "$poller"
    poller=""
}

# Merge whatever has arrived, and exit with the verdict.
finish() {
    local code=0 files failed
    trap '' INT TERM
    exec 9>&-
    [[ -z ${poller:-} ]] || wait "$poller" || true
    [[ ! -t 2 ]] || printf '\r\e[K' >&2
    collect
    remove || say "cannot remove the job $name"

    files=("$results"/*/result.json)
    if ((${#files[@]} > 0)); then ringside sim --merge "${files[@]}" "${merge_options[@]}" || code=$?; else code=1; fi
    mapfile -t failed < <(failed_results | sort -V)
    ((${#failed[@]} == 0)) || say "plans and recordings, as in: ${failed[0]%/*}/output.txt"

    if [[ -n $(missing_shards) ]]; then
        grep -hvE '^result|^[0-9]*$' "$inbox"/* /dev/null | uniq | tail -n 3 >&2 || true
        say "to run the missing shards, repeat this command with RESUME=1"
    else
        rm -rf "$inbox" "$job"
    fi
    exit "$code"
}

run_campaign() {
    local missing
    read_arguments "$@"
    needs ringside jq
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    trap 'exit 1' INT TERM
    # If this script ends early, the files of --json and --junit must not keep an older verdict.
    ringside sim --merge /dev/null "${merge_options[@]}" &>/dev/null || true
    check_engine

    run_trial
    observe_first_run
    pack_inputs
    if [[ -s $results/shards ]]; then
        # The key cannot show that an installed module or a variable has changed since.
        [[ ${RESUME:-} == 1 ]] || die "$results is unfinished; set RESUME=1 if nothing has changed, or delete that folder"
        say "resuming the unfinished campaign in $results"
    else
        check_copy
    fi
    mkdir -p "$job" "$inbox"
    count_shards

    # The job outlives a script that was killed.
    states >/dev/null || exit 1
    trap finish INT TERM
    wait_for_job
    collect

    mapfile -t missing < <(missing_shards)
    [[ ! -t 2 ]] || printf '\r\e[K' >&2
    say "$results: ${#missing[@]} of $shards shards to run"
    if ((${#missing[@]} > 0)); then
        remove
        rm -f "$inbox"/*
        mv -f "$scratch/shard.sh" "$scratch/inputs.tgz" "$job"
        if submit "${missing[@]}"; then wait_for_job; fi
    fi
    finish
}
