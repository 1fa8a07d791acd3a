/* Draws what stands next to the playground's picture: the guide, the writes, the events and the
 * explanations. Their texts about Raft come from the engine. */
const EVENTS_SHOWN = 60, MARKS_SHOWN = 300;
const timeText = ns => clock(ns / 1e9);
/* A note can lie between two events. It then has the position of the first, and a later time. */
const notesUntil = (notes, {position, time}) => notes.filter(
    note => note.position < position || (note.position === position && note.time <= time));

/* Return the writes that have begun, each with its newest note. */
const writesAt = (run, frame) => run.writes.flatMap(
    ({name, notes}) => notesUntil(notes, frame).slice(-1).map(note => ({name, ...note})));

const GUIDE = [
  "Watch the peers elect a leader.",
  "Press Partition to cut the leader off.",
  "Click the cut-off leader, and write there.",
  "Wait until the majority has a leader.",
  "Press Heal, and watch the logs.",
];

/* Return the step of the guide that fits the picture, and the `peer` or `action` to point at. It
 * has no memory, so it also follows a visitor who goes back in time. */
function guideAt(run, frame) {
  const {peers, groups} = frame.state,
                has = kind => writesAt(run, frame).some(write => write.kind === kind);
  const leaders = peers.filter(peer => peer.role === "leader" && peer.condition !== "dead");
  const cutOff = leaders.find(peer => peer.inMinority);

  if (run.bug || run.failure || !run.isOpenEnded) return {};
  if (has("lost")) return {step: GUIDE.length};
  if (cutOff && !has("waiting")) return {step: 2, peer: peers.indexOf(cutOff) + 1};
  if (cutOff) return leaders.length > 1 ? {step: 4, action: "heal"} : {step: 3};

  const logsDiffer = peers.some(
      ({log}) => log.some((term, i) => term && peers.some(other => other.log[i] > term)));
  if (has("waiting") && logsDiffer) return {step: 4};
  if (leaders.length === 0) return {step: 0};
  return {step: 1, action: groups.length === 0 ? "partition" : "heal"};
}

function drawGuide({step}) {
  if (step === undefined) return [];
  if (step === GUIDE.length)
    return [
      make("h2", {}, "You have lost a write"),
      make(
          "p", {},
          "Ask why, below. Then go back on the timeline and do something else, click a link or a message, or choose a bug.")
    ];

  const items = GUIDE.map(
      (text, i) => make("li", {class: i < step ? "done" : "", "aria-current": i === step}, text));
  return [
    make("h2", {}, "Can you lose a write?"), make("ol", {}, ...items),
    make("p", {class: "quiet"}, "Or click any peer, link or message.")
  ];
}

function drawIntroduction(run, guide, bug) {
  const skip = run.failure ? [actionButton("end", {}, "Skip to the failure")] : [];
  if (!bug) return [...drawGuide(guide), ...skip];
  return [make("h2", {}, bug.title), make("p", {class: "tale", tabindex: 0}, bug.story), ...skip];
}

function drawWrites(writes) {
  const drawWrite = ({name, kind, text, position}) => make(
      "li", {class: `write-${kind}`}, make("b", {}, name), make("span", {}, text),
      kind === "lost" ? actionButton("explain", {"data-value": position}, "Why?") : "");
  return writes.length > 0
      ? [make("h2", {}, "Writes"), make("ol", {}, ...writes.reverse().map(drawWrite))]
      : [];
}

function drawExplanation({title, steps, chosen}) {
  const drawStep = ({text, isCause}, i) => make(
      "li", {},
      actionButton(
          "choose", {"data-value": i, class: isCause ? "cause" : "", "aria-current": i === chosen},
          text));
  return [
    make("h2", {}, title, actionButton("close", {"aria-label": "Close"}, "×")),
    make("ol", {}, ...steps.map(drawStep))
  ];
}

/* Say why the run ends, if it cannot go on. */
function drawEnd({failure, limit}) {
  if (failure) return [make("h2", {}, failure.title), make("p", {class: "lines"}, failure.text)];
  if (!limit) return [];
  return [
    make("h2", {}, "The run stops here"),
    make("p", {}, `${limit} Your plan is kept. Go back in time, or download it for ringside sim.`)
  ];
}

function drawSidebar({run, frame, explanation}, guide, bug) {
  const isAtEnd = frame.time >= run.end || Boolean(explanation && run.failure);
  const drawEvent = ({time, kind, text}) => make(
      "li", {},
      actionButton(
          "seek", {"data-value": time, class: kind}, make("time", {}, timeText(time)),
          make("span", {}, text)));

  document.body.classList.toggle("explaining", Boolean(explanation));
  byId("explanation").hidden = !explanation;
  update(byId("explanation"), ...explanation ? drawExplanation(explanation) : []);
  update(byId("failure"), ...isAtEnd ? drawEnd(run) : []);
  update(byId("guide"), ...explanation ? [] : drawIntroduction(run, guide, bug));
  update(byId("writes"), ...drawWrites(writesAt(run, frame)));
  update(
      byId("chapters"),
      ...notesUntil(run.events, frame).slice(-EVENTS_SHOWN).reverse().map(drawEvent));

  for (const tool of byId("tools").querySelectorAll("button"))
    tool.classList.toggle("hinted", tool.dataset.do === guide.action);
}

function drawTimeline({events, failure, end}) {
  const marks = events.filter(event => event.kind).slice(-MARKS_SHOWN);
  if (failure) marks.push({kind: "x", time: end});
  update(
      byId("marks"),
      ...marks.map(({kind, time}) => make("i", {class: kind, style: `left:${100 * time / end}%`})));
  byId("slider").max = end;
}
