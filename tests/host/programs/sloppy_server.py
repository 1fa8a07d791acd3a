"""A command for --server. Its argument selects a mistake that authors of such scripts make."""
import sys

import ringside

store = {}
CORRECT = {"start": lambda me, peers: ["sleep", 1000], "read": store.get, "write": store.__setitem__}
MISTAKES = {
    "no-command": {"start": lambda me, peers: []},
    "absent-raises": {"read": store.__getitem__, "start_timeout_s": 0.5},
    "absent-is-empty": {"read": lambda key: store.get(key, ""), "start_timeout_s": 0.5},
    "types": {"read": lambda key: {1} if key == "bad" else store.get(key),
              "write": lambda key, value: key != "bad" and store.update({key: value}),
              "status": lambda: {"role": b"leader"}},
}

ringside.serve(**{**CORRECT, **MISTAKES[sys.argv[1]]})
