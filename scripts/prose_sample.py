#!/usr/bin/env python3
"""Print a random sample of Ringside's prose: scripts/prose_sample.py [COUNT] [SEED] [PATH...]

The sample contains complete comments, messages, help texts, lesson texts and paragraphs of the documents. Give it to
a reader who does not know the code, and let them mark each text as fine, odd or unclear. The prose is good enough if
three samples in a row have no unclear text and at most five odd ones in 100. PATH limits the sample to some folders.
"""
import random
import re
import subprocess
import sys

TOKEN = re.compile(r'"(?:\\.|[^"\\\n])*"|/\*(.*?)\*/', re.S)  # a string literal or a comment
STRINGS = re.compile(r'"(?:\\.|[^"\\\n])*"(?:\s*\\?\n\s*"(?:\\.|[^"\\\n])*")*')
DATA = re.compile(r'cluster \d|[{<]|sed |:\d+: ')  # plans, JSON, SVG, shell commands and expected locations


def is_prose(text):
    return not DATA.match(text) and len(re.findall(r"[A-Za-z]{2,}", text)) >= 4


def of_code(source):
    """Comments without their frames, and string literals joined over lines."""
    for comment in TOKEN.findall(source):
        text = re.sub(r"\n\s*\*", " ", comment)
        if "----" not in text:
            yield text
    source = re.sub(r"^#include.*", "", source, flags=re.M)
    code = TOKEN.sub(lambda token: " " if token[0][0] == "/" else token[0], source)
    for literal in STRINGS.findall(code):
        yield re.sub(r'"\s*\\?\n\s*"', "", literal)[1:-1]


def of_document(source):
    """Paragraphs, list items and table rows, without code blocks."""
    source = re.sub(r"```.*?```", "", source, flags=re.S)
    for paragraph in re.split(r"\n\s*\n|\n(?=[-|#] ?|\d+\. )", source):
        yield paragraph


def of_plan(source):
    """Comment blocks, and what a lesson says."""
    yield " ".join(re.findall(r"^# ?(.*)", source, re.M))
    yield from re.findall(r'say "(.*?)"(?: on \w+)?$', source, re.M | re.S)


KINDS = {".c": of_code, ".h": of_code, ".md": of_document, ".1": of_document, ".plan": of_plan, ".txt": of_document}


def main():
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 100
    seed = int(sys.argv[2]) if len(sys.argv) > 2 else random.randrange(1 << 32)
    texts = []
    for path in subprocess.check_output(["git", "ls-files", "--"] + sys.argv[3:], text=True).splitlines():
        kind = KINDS.get("." + path.rsplit(".", 1)[-1])
        if kind is None or re.match(r"tests/(node/core/transcripts|viz/screens|seeds|fuzz/corpus)/", path):
            continue
        with open(path, encoding="utf-8", errors="replace") as file:
            found = (re.sub(r"\s+", " ", text).strip() for text in kind(file.read()))
            texts += [(path, text) for text in found if is_prose(text)]
    print(f"seed {seed}: {count} of {len(texts)} texts")
    for number, (path, text) in enumerate(random.Random(seed).sample(texts, min(count, len(texts))), 1):
        print(f"{number}. [{path}] {text}")


if __name__ == "__main__":
    main()
