"""A command for --server: a store whose restart takes time. Usage: DIRECTORY OPTION...

All peers share the values through the directory. A server listens once it has booted.
  slow      a restart takes two seconds
  hungry    a restart needs much CPU time on the first CPU, at the lowest priority
  dead      a restarted server never listens
  quorum    a restarted server listens only when two servers have restarted
  late      a restarted server listens only after a client has tried to write the key `go`, and only once
  silent    a restarted server accepts connections, but never answers
  wrapped   the client library wraps its errors
  hidden    the client's errors do not show their cause, like those of a command-line client
  loses     writes of the value `lost` have no effect
"""
import os
import pathlib
import socket
import sys
import time

SHARED, OPTIONS = pathlib.Path(sys.argv[1]), sys.argv[2:]
ADDRESS = "127.0.0.1", 7000


def boot(is_restart):
    if is_restart and "slow" in OPTIONS:
        time.sleep(2)
    if is_restart and "dead" in OPTIONS:
        time.sleep(1000)
    if is_restart and "late" in OPTIONS:
        while not (SHARED / "go").exists():
            time.sleep(0.1)
        (SHARED / "go").rename(SHARED / "gone")
    if is_restart and "hungry" in OPTIONS:
        os.sched_setaffinity(0, [min(os.sched_getaffinity(0))])
        os.nice(19)
        while time.process_time() < 60:
            pass
    if is_restart and "quorum" in OPTIONS:
        (SHARED / f"back-{socket.gethostname()}").touch()
        while len(list(SHARED.glob("back-*"))) < 2:
            time.sleep(0.1)


def run_server():
    is_restart = os.path.exists("data")
    if not is_restart:
        pathlib.Path("data").write_text("state")
        pathlib.Path("index").write_text("filled")
    boot(is_restart)

    listener = socket.create_server(ADDRESS)
    if is_restart and "silent" in OPTIONS:
        time.sleep(1000)
    while True:
        listener.accept()[0].close()


def start(me, peers):
    pathlib.Path("log.conf").write_text("a long configuration " * 100)
    if not os.path.exists("index"):
        pathlib.Path("index").write_text("empty")
    return [sys.executable, "-S", PROGRAM, *sys.argv[1:], "server"]


def call():
    try:
        with socket.create_connection(ADDRESS) as connection:
            connection.settimeout(None)
            connection.recv(1)
            return
    except OSError as error:
        if "hidden" not in OPTIONS:
            raise RuntimeError("unavailable") if "wrapped" in OPTIONS else error
    raise RuntimeError("the client has exited with status 1")


def read(key):
    call()
    if key == "go":
        return "1"
    return (SHARED / key).read_text() if (SHARED / key).exists() else None


def write(key, value):
    if key == "go" and not (SHARED / "gone").exists():
        (SHARED / key).touch()
    call()
    if key == "go":
        return
    if value != "lost" or "loses" not in OPTIONS:
        new = SHARED / f"new-{time.monotonic_ns()}"
        new.write_text(value)
        new.rename(SHARED / key)


PROGRAM = os.path.abspath(sys.argv[0])
if "server" in OPTIONS:
    run_server()
else:
    import ringside

    # Only a restart may run out of time, because a busy machine can delay the first start.
    gives_up = {"dead", "late", "hungry", "quorum"} & {*OPTIONS} and (SHARED / "k").exists()
    ringside.serve(start, read, write, election_timeout_ms=300,
                   start_timeout_s=1 if gives_up else 500)
