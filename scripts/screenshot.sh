#!/bin/sh
# scripts/screenshot.sh PROGRAM PNG - take the README's picture of the web page. Needs Chromium. Run by `make screenshot`.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

"$1" learn 6 --headless --html "$work/lesson.html" >/dev/null
# Chromium refuses to run as root with its sandbox. The page is our own.
chromium --headless --no-sandbox --user-data-dir="$work/profile" --hide-scrollbars --window-size=1200,750 \
    --screenshot="$2" "file://$work/lesson.html#page=4" >/dev/null 2>&1
