#!/usr/bin/env python3
"""scripts/inline.py TEMPLATE PAGE BUILT - replace each {{PATH}} in a web page with the contents of that file.

A path may begin with $BUILT, the folder of generated files. Run by `make playground`.
"""
import re
import sys
from pathlib import Path

template, page, built = sys.argv[1:]


def contents(match):
    text = Path(match[1].replace("$BUILT", built)).read_text(encoding="utf-8")
    if re.search(r"</script|</style|<!--", text, re.IGNORECASE):
        sys.exit(f"{match[1]} has a tag that would end its element in {template}")
    return text


Path(page).write_text(re.sub(r"\{\{(.+?)\}\}", contents, Path(template).read_text(encoding="utf-8")), encoding="utf-8")
