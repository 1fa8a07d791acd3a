#!/usr/bin/python3 -BS
"""The template, but it confirms any settings. Each argument makes one of them true.

flags-pre-votes  a pre-vote is a RequestVote with a flag of its own
asks-one         it asks one peer for a pre-vote, and the other for a vote
ticks            it appends with each heartbeat, and a read waits for the next such entry
"""
import json
import os
import sys

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "../../../examples"))
import raft

TICK = json.dumps(["tick"])


class Confirming(raft.Raft):
    is_polling = False
    reads = ()

    def adopt(self, settings):
        return {**super().adopt(dict(settings)), "settings": settings}

    def send(self, dest, type, **arguments):
        if "asks-one" in sys.argv and type == "request_vote" and dest != self.others["trial" in arguments]:
            return
        super().send(dest, type, **arguments)

    def start_election(self):
        if "flags-pre-votes" not in sys.argv:
            return super().start_election()
        self.is_polling = True
        self.restart_timer()
        for node in self.others:
            self.send(node, "request_vote", term=self.current_term + 1, trial=True,
                      last_log_index=len(self.log) - 1, last_log_term=self.log[-1][0])

    def turn(self, now, src, type, term=0, trial=False, **arguments):
        self.now = now
        if trial and type == "request_vote":
            end = arguments["last_log_term"], arguments["last_log_index"]
            granted = term > self.current_term and end >= (self.log[-1][0], len(self.log) - 1)
            self.send(src, "vote", term=term, granted=granted, trial=True)
        elif trial:
            if self.is_polling and arguments["granted"] and term == self.current_term + 1:
                self.is_polling = False
                super().start_election()
        elif "ticks" in sys.argv and type == "read" and self.role == raft.LEADER:
            self.reads += ((len(self.log), self.current_term, src, arguments),)
        else:
            if "ticks" in sys.argv and self.role == raft.LEADER and now >= self.timeout:
                self.write_log(len(self.log), [self.current_term, TICK])
            super().turn(now, src, type, term, **arguments)

    def apply(self, term, command):
        if command != TICK:
            return super().apply(term, command)
        for index, read_term, client, request in self.reads:
            if index <= self.last_applied and read_term == term:
                self.send(client, in_reply_to=request["msg_id"], **self.execute("read", request["key"]))
        self.reads = tuple(read for read in self.reads if read[0] > self.last_applied)


raft.describe = lambda command, describe=raft.describe: "noop" if command == TICK else describe(command)
raft.Raft = Confirming
raft.main()
