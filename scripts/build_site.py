#!/usr/bin/env python3
"""scripts/build_site.py PROGRAM PLAYGROUND FOLDER - fill FOLDER with the playground, all lessons and an index.

All links are relative, so the folder works at any address, and from a disk. Run by `make site`.
"""
import html
import re
import shutil
import subprocess
import sys
from pathlib import Path

INDEX = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Learn Raft with Ringside</title>
<body style="max-width: 42em; margin: 2em auto; padding: 0 1em; font: 1.1rem/1.7 system-ui, sans-serif">
<h1>Learn Raft with Ringside</h1>
<h2><a href="playground.html">Playground</a></h2>
<p>Kill simulated peers, cut their links, go back in time, and share your story as a link.</p>
<h2>Lessons</h2>
<ol>
{}</ol>
</body>
</html>
"""
program, playground, folder = sys.argv[1], sys.argv[2], Path(sys.argv[3])


def learn(*arguments):
    return subprocess.run([program, "learn", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout


def export_lesson(row):
    """Record the lesson in a row of `ringside learn --list`, and return its item for the index."""
    number, title, subject = re.split(r"  +", html.escape(row.strip()))
    page = f"lesson-{number}.html"
    learn(number, "--headless", "--html", folder / page)
    return f'<li><a href="{page}">{title[0].upper()}{title[1:]}</a>: {subject}</li>\n'


folder.mkdir(parents=True, exist_ok=True)
shutil.copyfile(playground, folder / "playground.html")
items = map(export_lesson, learn("--list").splitlines())
(folder / "index.html").write_text(INDEX.format("".join(items)), encoding="utf-8")
print(f"open {folder}/index.html in a browser")
