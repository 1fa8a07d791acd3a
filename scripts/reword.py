#!/usr/bin/env python3
"""Misspell every event and violation, to find the code and the tests that depend on their wording.

Run it in a scratch clone, because it changes the two tables in place:

    scripts/reword.py && make rewrite && make test-all
"""
import pathlib
import re

TABLES = [("base/words/trace_words.c", "#define REJECTS_VOTE", "const char *clause_words"),
          ("base/words/violation_words.c", "[VIOLATION_NONE]", "const char *violation_words")]
NOTATION = r"\{[^}]*\}|\[[a-z_]+\?"
COMMANDS = r"\b(?:power-cut|slow-disk|kill|pause|resume|restart|skew|timeout(?= \{peers)|on(?= \{other))\b"
TAUGHT = "pre-candidate"  # a lesson points at this term on the screen
VOWELS = str.maketrans("aeiou", "eioua")


def misspell(string):
    """Change the words of a string literal, but not their lengths."""
    return re.sub(f"{NOTATION}|{COMMANDS}|{TAUGHT}|([a-z]+)",
                  lambda word: word[1].translate(VOWELS) if word[1] else word[0], string[0])


for name, first, last in TABLES:
    path = pathlib.Path(name)
    text = path.read_text(encoding="utf-8")
    table = text[text.index(first):text.index(last)]
    path.write_text(text.replace(table, re.sub(r'"(?:\\.|[^"\\\n])*"', misspell, table)), encoding="utf-8")
