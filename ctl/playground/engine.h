/* ctl/playground/engine.h - all that the playground's page can ask of Ringside. It is compiled to
 * WebAssembly, and runs in a thread of the browser.
 * Owns   the current run, and the JSON of requests and replies.
 * Leaves the current moment and undoing to page.js, and all drawing to viz/export/web/player.js.
 *
 * A request names its `call`. Times are in nanoseconds, positions count a recording's events, and
 * pages count from 1.
 *     menus                the bugs and the lessons, with their plans, and `examples` of lines
 *     begin {peers, seed}  a `plan` for free play; it also reads `bug`, `hasPreVote`, `hasNoop`,
 *                          `lossPercent` and `delayMs`
 *     run {plan, bug}      simulate a plan, which becomes the current run; see `isStaged` in
 *                          simulation.h. The reply has a frame for each of its `pages`, and the
 *                          `verdict` of `sim`. An `error` has a `line`, which may be 0
 *     act {time, command}  the same for a branch (branch.h), which may begin at a `page`. `time`
 *                          comes back rounded, unless the request `isExact`
 *     save                 the current plan, with expectations
 *     frame {time, page}   describe a moment. With `advance`, first play for that real time. With
 *                          `step`, go 1 or -1 events further. With `position`, show that event,
 *                          and the entry at `index`
 *     explain {position}   the steps that explain what has happened there
 * A reply with an `error` has changed nothing.
 *
 * Each action simulates the plan again from its start. The simulator then needs no way to save
 * its state, and the plan is always the whole truth. The engine runs in a worker, because
 * nothing else can stop a plan from a hostile link.
 *
 * `V` times out all followers, instead of the dashboard's two or three. The dashboard holds each
 * vote request, and delivers them in an order that makes a tie. That would add dozens of lines
 * to the visitor's plan. Candidates that all vote for themselves need one line. */
#ifndef CTL_PLAYGROUND_ENGINE_H
#define CTL_PLAYGROUND_ENGINE_H

/* Answer a request. The reply is valid until the next call. */
const char *playground_call(const char *request);

#endif
