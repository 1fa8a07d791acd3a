#!/usr/bin/env python3
"""Type the commands of a Markdown file into a terminal of 80 columns, and compare what it shows.

usage: transcript.py PROGRAM FILE [--only-console], in the top folder.
With REWRITE=1, the file gets the new output, unless a verdict has changed.

In a `console` block, "$ " begins a command, and the other lines are its output. One line "..."
stands for any lines. The numbers of `ringside run` are not compared, because it runs in real time,
except for a number after "exit code".
The commands of an `sh` block must only be accepted, and run one seed or one graded plan. Those with
`sudo` are skipped. A dashboard is closed at once.

A comment on the line before a block changes this:
    <!-- file: NAME -->       the block is saved under this name
    <!-- not run: WHY -->     the block is skipped
    <!-- varies -->           only the first word and the last line are compared
    <!-- first: COMMAND -->   this command runs before the block; $SRC is the top folder

All commands share a new home directory, with copies of examples/, plans/ and tests/course/.
"""
import difflib
import fcntl
import os
import pty
import re
import shutil
import struct
import sys
import tempfile
import termios
from pathlib import Path

COLUMNS = 80
CONTINUATION = " " * 7
FULL_SCREEN, ERASE_LINE = b"\033[?1049h", "\r\033[K"
FAILURE_CODES = 2, 3
BUSY_REMARK = re.compile(rf"^ +the machine was busy.*\n(?:{CONTINUATION}.*\n)*", re.M)
# Before a pipe, these are not erased. Whether they appear depends on the machine's speed (base/progress_line.h).
LOGGED_PROGRESS = re.compile(r"^(?:(?:sim|run|grade): \d+ of \d+ (?:seeds|runs), |running \S+(?:$|: \d+ s in )|shrinking the plan"
                             r"|testing whether a preemption |recording the run |building; the first time).*\n", re.M)
PIPED_RINGSIDE = re.compile(r"ringside .* \| |\$\(ringside ", re.S)

BLOCK = re.compile(r"^(?:<!-- (?P<mark>[a-z ]+)(?:: (?P<argument>.*))? -->\n)?"
                   r"```(?P<language>\w*).*\n(?P<body>(?:.*\n)*?)```$", re.M)
COMMAND = r"(?P<command>.*<< ?'?(?P<end>\w+).*\n(?:.*\n)*?(?P=end)\n|(?:.*\\\n)*.+\n)"
EXCHANGE = re.compile(r"^\$ " + COMMAND + r"(?P<output>(?:(?!\$ ).*\n)*)", re.M)


def is_real_time(command):
    return re.search(r"ringside +run", command) is not None


class Terminal:
    def __init__(self, program, work):
        self.home, self.tmp = work / "home", work / "tmp"
        self.folder = self.home
        self.real_paths = {}  # of the temporary files, by the names that the document shows
        for folder in "examples", "plans", "tests/course":
            shutil.copytree(folder, self.home / folder)
        self.tmp.mkdir()

        cache = os.environ.get("GOCACHE", Path.home() / ".cache/go-build")
        self.environment = dict(
            os.environ, PATH=f"{program.parent}:{os.environ['PATH']}", HOME=self.home, TMPDIR=self.tmp,
            XDG_RUNTIME_DIR=work, GOCACHE=cache, SRC=Path.cwd(), TERM="xterm", NO_COLOR="1", LC_ALL="C.UTF-8")
        self.environment.pop("HARNESS_ACTIVE", None)

    def become_shell(self, command):
        fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("4H", 24, COLUMNS, 0, 0))
        os.chdir(self.folder)
        for shown, real in self.real_paths.items():
            command = command.replace(shown, real)
        os.execvpe("bash", ["bash", "-c", command], self.environment)

    def type(self, command):
        """Return what remains on the screen. Exit if the command is refused."""
        if command.startswith("cd "):
            self.folder /= command.split()[1]
        if command.startswith(("cd ", "sudo ")):
            return ""

        pid, master = pty.fork()
        if pid == 0:
            self.become_shell(command)

        output = b""
        try:
            while more := os.read(master, 1 << 16):
                output += more
                if FULL_SCREEN in output:
                    os.write(master, b"q")
        except OSError:  # the last process has closed the terminal
            pass
        code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
        os.close(master)

        screen = self.screen(output.decode(errors="replace"))
        if PIPED_RINGSIDE.search(command):
            screen = LOGGED_PROGRESS.sub("", screen)
        has_verdict = "ringside " in command and (code in FAILURE_CODES or "no verdict:" in " ".join(screen.split()))
        if code != 0 and not has_verdict:
            sys.exit(f"$ {command}{screen}exit code {code}")
        return "" if FULL_SCREEN in output else screen

    def rename(self, path):
        shown = f"/tmp/{path['stem']}-X41Pvd"
        self.real_paths[shown] = path[0]
        return shown

    def screen(self, output):
        """Remove progress lines. Show temporary files as if they were in /tmp, where they need less room."""
        lines = []
        for raw in output.split("\r\n"):
            raw = raw.split(ERASE_LINE)[-1].replace(str(self.home), "/home/me")
            line = re.sub(re.escape(str(self.tmp)) + r"/(?P<stem>[\w-]+)-\w{6}\b", self.rename, raw)
            was_moved = line.startswith(CONTINUATION) and re.search("/tmp/|/home/", line) and lines[-1].endswith(":")
            if was_moved and len(lines[-1]) + len(line.lstrip()) < COLUMNS:
                lines[-1] += " " + line.lstrip()
            else:
                lines.append(line)
        return BUSY_REMARK.sub("", "\n".join(lines))


def shorten(command):
    command = re.sub(r"--seeds 1\.\.\d+", "--seeds 1..1", command)
    return command.replace("ringside grade", "ringside grade ~/plans/course/a1-first-election.plan")


def abridge(output, shown):
    """Omit the lines that `shown` omits."""
    lines, kept = output.splitlines(True), shown.splitlines(True)
    for head, line in enumerate(kept):
        if line.strip() == "...":
            tail = len(kept) - head - 1
            return "".join(lines[:head] + [line] + lines[max(head, len(lines) - tail):])
    return output


def essence(output, command, mark):
    """Return the part of the output that is the same in each run."""
    if mark == "varies":
        output = " ".join(output.split()[:1] + output.splitlines()[-1:])
    if is_real_time(command):
        without_numbers = re.sub(r"(?<!exit code )\d[\d.,]*", "0", output)
        return re.sub(r"(operation|election|kill)s", r"\1", without_numbers).split()
    return re.sub(r" in [\d.]+ s$|\d{4}-\d\d-\d\d \d\d:\d\d", "", output, flags=re.M)


def renew_block(terminal, block):
    def renew_exchange(exchange):
        command, shown = exchange["command"], exchange["output"]
        output = abridge(terminal.type(command), shown)
        if shown.startswith(("ok ", "FAIL ")) and output[:3] != shown[:3]:
            sys.exit(f"$ {command}{output}the verdict has changed")

        is_current = essence(output, command, block["mark"]) == essence(shown, command, block["mark"])
        return exchange[0] if is_current else f"$ {command}{output}"

    if block["mark"] == "not run":
        return block[0]
    if block["mark"] == "first":
        terminal.type(block["argument"] + "\n")

    if block["mark"] == "file":
        (terminal.folder / block["argument"]).write_text(block["body"])
    elif block["language"] == "sh" and "--only-console" not in sys.argv:
        for command in re.finditer(COMMAND, block["body"]):
            terminal.type(shorten(command[0]))
    elif block["language"] == "console":
        return block[0].replace(block["body"], EXCHANGE.sub(renew_exchange, block["body"]))
    return block[0]


def main(program, document):
    old = document.read_text("utf-8")
    if "```console\n$ " not in old:
        sys.exit(f"{document} shows no output")

    with tempfile.TemporaryDirectory() as work:
        terminal = Terminal(program.resolve(), Path(work).resolve())
        new = BLOCK.sub(lambda block: renew_block(terminal, block), old)

    if "REWRITE" in os.environ:
        document.write_text(new, "utf-8")
    elif new != old:
        sys.stderr.writelines(difflib.unified_diff(old.splitlines(True), new.splitlines(True), "shown", "real"))
        sys.exit(f"{document} is out of date; run: make rewrite")


main(*map(Path, sys.argv[1:3]))
