/* ctl/playground/engine.h - all that the playground's page can ask of Ringside. It is compiled to
 * WebAssembly, and runs in a thread of the browser.
 * Owns   the current run, and the JSON of requests and replies.
 * Leaves the current moment, undoing, and all drawing to page.js and scene.js.
 *
 * A request names its `call`. Times are in nanoseconds, and positions count a recording's events.
 *     bugs                 the museum, with stories and plans
 *     run {plan, bug}      simulate a plan, which becomes the current run
 *     act {time, command}  the same for a branch (branch.h); `time` comes back rounded
 *     save                 the current plan, with expectations
 *     frame {time}         describe a moment. With `advance`, first play for that real time. With
 *                          `step`, go 1 or -1 events further. With `position`, show that event
 *     explain {position}   the steps that explain what has happened there
 * A reply with an `error` has changed nothing. */
#ifndef CTL_PLAYGROUND_ENGINE_H
#define CTL_PLAYGROUND_ENGINE_H

/* Answer a request. The reply is valid until the next call. */
const char *playground_call(const char *request);

#endif
