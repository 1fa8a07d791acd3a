#!/bin/sh
# scripts/run.sh RINGSIDE [PLAN] - open the dashboard. Without a terminal, run PLAN on real processes instead, show the
# run in one screen, and exit with the verdict's code. Run by `make run`.
ringside=$1 plan=${2:-plans/demo.plan}

# If Ringside is killed, the shell can take over the terminal before the dashboard has restored it. A shell repairs the
# terminal only if its own child was killed, and that child is make. So restore the settings here.
if [ -t 0 ] && [ -t 1 ] && [ "${TERM:-dumb}" != dumb ]; then
    settings=$(stty -g)
    "$ringside" up
    code=$?
    stty "$settings"
    exit $code
fi

work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
trap 'exit 130' HUP INT PIPE TERM

echo "No terminal, so this runs for about ten seconds: ringside run $plan"
"$ringside" run "$plan" --log "$work/log" --topics fault,leader --record "$work/recording" >"$work/verdict"
code=$?
[ -s "$work/recording" ] || exit $code

echo # the faults and elections, without the log's column for each peer
grep -vE ' (starts:|follows|detects) ' "$work/log" | cut -c 1-10,49-
echo # the table of peers from the dashboard's last frame
"$ringside" play "$work/recording" --dump --ascii --size 80x20 | sed -n '3,8s/^./ /p'
echo
cat "$work/verdict"
echo "For the dashboard, type make run in a terminal (ssh -t, docker run -it)."
exit $code
