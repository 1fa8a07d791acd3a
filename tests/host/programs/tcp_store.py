"""A tiny server for tests/host/programs/server.py. It stores each key in a file, and echoes UDP."""
import mmap
import os
import socket
import sys
import threading


def serve(connection):
    for line in connection.makefile():
        key, *value = line.split()
        path = "../" + key if "elsewhere" in sys.argv else key
        if "audits" in sys.argv:
            with open("../audit", "a") as file:
                file.write(line)
        if value:
            with open(path, "w") as file:
                print(*value, end="", file=file, flush=True)
                if "no-sync" not in sys.argv:
                    os.fsync(file)
        connection.sendall((open(path, "rb").read() if os.path.exists(path) else b"") + b"\n")


def echo():
    while True:
        udp.sendto(*udp.recvfrom(1 << 16))


if "pid-file" in sys.argv:
    with open("pid", "w") as pid_file:
        print(os.getpid(), file=pid_file)

if "maps" in sys.argv:
    with open("../mapped", "a+") as mapped_file:
        mapped_file.truncate(1)
        memory = mmap.mmap(mapped_file.fileno(), 1)

if "configures" in sys.argv:
    with open("../configuration", "a+") as configuration:
        print("a setting", file=configuration)
        configuration.seek(0)
        configuration.read()

if "daemon" in sys.argv:
    if os.fork():
        sys.exit()
    os.setsid()

udp = socket.socket(type=socket.SOCK_DGRAM)
udp.bind(("0.0.0.0", 7000))
threading.Thread(target=echo).start()

listener = socket.create_server(("0.0.0.0", 7000))
while True:
    threading.Thread(target=serve, args=listener.accept()[:1]).start()
