"""text_round_trip.py RINGSIDE FOLDER SEEDS - send random text through a plan, a recording and each export.

Any text must come back unchanged from the formats that programs read, and leave the others well formed.
A short text of letters must also appear in the formats that people read.
"""
import base64
import html
import json
import random
import re
import subprocess
import sys
import zlib
from pathlib import Path
from xml.etree import ElementTree

RINGSIDE, FOLDER, SEEDS = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3])
LETTERS = [(0x61, 0x7a), (0xe0, 0xf6), (0x430, 0x44f), (0x5d0, 0x5ea), (0x4e00, 0x9fa5), (0xac00, 0xd7a3),
           (0x1f600, 0x1f64f), (0x20000, 0x2a6d6)]
ANY = LETTERS + [(1, 0x7f), (0x20, 0x3f), (0x80, 0xa0), (0x300, 0x36f), (0x2000, 0x206f), (0xe000, 0xe100),
                 (0xfeff, 0xffff), (0x10000, 0x10ffff)]


def draw(rng, ranges, length):
    return "".join(chr(rng.randint(*rng.choice(ranges))) for _ in range(length))


def quoted(text):
    return '"' + re.sub(r'["\\\n]', lambda found: "\\x%02x" % ord(found[0]), text) + '"'


def ringside(*words, code=0):
    done = subprocess.run([RINGSIDE, *words], cwd=FOLDER, capture_output=True, check=False)
    output = (done.stdout + done.stderr).decode()  # raises an error if a character was cut
    assert code is None or done.returncode == code, output
    return done.returncode, output


def read(name):
    return (FOLDER / name).read_bytes().decode()


def xml_text(text):
    return "".join(ElementTree.fromstring(text.encode()).itertext())


def written_values(plan):
    code, _ = ringside("sim", plan, "--history", "h.jsonl", code=None)
    if code == 1:
        return None
    lines = map(json.loads, read("h.jsonl").split("\n")[:-1])
    return [(line["key"], line["value"]) for line in lines if line["op"] == "put"]


def pages_of(page):
    packed = re.search(r'id="frames">([^<]*)<', page)[1]
    frames = json.loads(zlib.decompress(base64.b64decode(packed)))["frames"]
    return [frame["page"] for frame in frames if "page" in frame]


def check_lesson(rng):
    key, value, headline, choice = (draw(rng, ANY, rng.randint(1, 200)) for _ in range(4))
    text = draw(rng, ANY, rng.randint(1, 4000))
    word = draw(rng, LETTERS, 2)  # an event shortens a longer value, and shows that with dots
    name = draw(rng, LETTERS, 4) + " 'a'.plan"
    (FOLDER / name).write_bytes(f"""cluster 3 preset hand
timeout 1
put {quoted(key)} {quoted(value)}
put k {word}
say {quoted(text)}
with headline {quoted(headline)}
with right-choice {quoted(choice)}
wait 100ms
""".encode())
    ringside("sim", "-v", name, "--record", "a.rec", "--html", "a.html", "--lanes", "a.svg", "--cast", "a.cast")

    page = pages_of(read("a.html"))[0]
    assert [page["text"], page["headline"], page["choices"]] == [text, headline, [choice]], page

    assert f'download="{name[:4]}' in read("a.html"), name

    ringside("play", "a.rec", "--plan", "saved.plan")
    (FOLDER / "page.plan").write_bytes(html.unescape(re.search(r'data-plan="([^"]*)"', read("a.html"))[1]).encode())
    for plan in name, "saved.plan", "page.plan":
        assert written_values(plan) == [(key, value), ("k", word)], plan

    ringside("play", "a.rec", "--lanes", "a.json")
    shown = [xml_text(read("a.svg")),
             json.dumps(json.loads(read("a.json")), ensure_ascii=False),
             "".join(json.loads(line)[2] for line in read("a.cast").split("\n")[1:-1]),
             xml_text(ringside("play", "a.rec", "--svg", "--size=160x50")[1]),
             ringside("play", "a.rec", "--dump", "--size=160x50")[1],
             ringside("play", "a.rec", "--lanes", "-")[1]]
    for number, export in enumerate(shown):
        assert word in export, (number, word)


def check_failure(rng):
    word, value = draw(rng, LETTERS, 3), draw(rng, ANY, rng.randint(1, 400))
    (FOLDER / "b.plan").write_bytes(f"cluster 3\nput {word} 1\nexpect value {word} {quoted(value)}\n".encode())
    _, output = ringside("sim", "--no-shrink", "b.plan", "--record", "b.rec", "--junit", "b.xml", "--json", "b.json",
                         "--lanes", "b.svg", code=2)
    xml_text(read("b.svg"))
    _, tap = ringside("sim", "--no-shrink", "--tap", "b.plan", "--record", "b.rec", code=2)
    for export in output, tap, xml_text(read("b.xml")), json.dumps(json.loads(read("b.json")), ensure_ascii=False):
        assert word in export, export


def check_bare_word(rng):
    """A word without quotes is unchanged or refused, unless it begins with a quote or has a space."""
    word = "w" + re.sub(r"\s", "", draw(rng, ANY, 4))
    (FOLDER / "c.plan").write_bytes(f"cluster 3\nput k {word}\n".encode())
    assert written_values("c.plan") in (None, [("k", word)]), word


for seed in range(1, SEEDS + 1):
    print("seed", seed, flush=True)
    for check in check_lesson, check_failure, check_bare_word:
        check(random.Random(seed))
