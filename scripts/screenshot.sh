#!/bin/sh
# scripts/screenshot.sh PROGRAM PLAYGROUND FOLDER - take the README's pictures of web pages. Needs Chromium.
# Run by `make screenshot`.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

folder=$3
# Chromium refuses to run as root with its sandbox. The pages are our own.
take() { # arguments: the name of the picture, and a page in $work
    chromium --headless --no-sandbox --user-data-dir="$work/profile" --hide-scrollbars --window-size=1200,750 \
        --screenshot="$folder/$1.png" "file://$work/$2" >/dev/null 2>&1
}

"$1" learn 6 --headless --html "$work/lesson.html" >/dev/null
take web-page 'lesson.html#page=4'

# Chromium takes the picture when the page has loaded. An open frame delays that until the engine has answered.
cat "$2" - >"$work/playground.html" <<END
<iframe hidden></iframe><script>frames[0].document.open(); enqueue(() => setTimeout(() => frames[0].document.close(), 1000))</script>
END
plan='cluster+5+preset+watch%0Atimeout+3%0Aat+1s+put+x+1%0Aat+2s+partition+3+4+|+1+2+5%0Aput+x+2+on+3+nowait'
plan="$plan%0Aat+3s+timeout+5%0Aat+4s+put+x+3+on+5+nowait%0Aat+10s"
take playground "playground.html#plan=$plan&at=4.004"
