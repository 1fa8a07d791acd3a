/* Draws what stands next to the playground's picture: the guide, what the client was told, and why
 * a run ends. Their texts about Raft come from the engine. */
/* A note can lie between two events. It then has the position of the first, and a later time. */
const notesUntil = (notes, {position, timeNs}) => notes.filter(
    note => note.position < position || (note.position === position && note.time <= timeNs));

/* Return the writes that have begun, each with its newest note, and its final `outcome`. */
const writesAt = (run, frame) => run.writes.flatMap(
    ({notes, ...write}) =>
        notesUntil(notes, frame)
            .slice(-1)
            .map(
                note =>
                    ({...write, ...note, calledAt: notes[0].time, outcome: notes.at(-1).kind})));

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
  const {peers, groups} = frame.state, writes = writesAt(run, frame);
  const has = (member, kind) => writes.some(write => write[member] === kind);
  const leaders = peers.filter(peer => peer.role === "leader" && peer.condition !== "dead");
  const cutOff = leaders.find(peer => peer.inMinority);

  if (run.bug || run.failure || !run.isOpenEnded || frame.lesson) return {};
  if (has("kind", "lost")) return {step: GUIDE.length};
  if (peers.every(peer => peer.condition === "dead")) return {isIdle: true};
  if (cutOff && !has("kind", "waiting")) return {step: 2, peer: peers.indexOf(cutOff) + 1};
  if (cutOff) return leaders.length > 1 ? {step: 4, action: "heal"} : {step: 3};
  if (has("outcome", "lost")) return {step: 4};
  if (leaders.length === 0) return {step: 0};
  return {step: 1, action: groups.length === 0 ? "partition" : "heal"};
}

function drawGuide({step, isIdle}) {
  if (isIdle)
    return [make("h2", {}, "No peer is running"), make("p", {}, "Click one to restart it.")];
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

function drawIntroduction({run, detour, bugs}, guide) {
  if (detour)
    return [
      make("p", {}, `You have left ${detour.name} to try something else.`),
      actionButton("return", {}, "Return to the lesson")
    ];

  const bug = bugs.find(bug => bug.name === run.bug);
  const skip = run.failure ? [actionButton("end", {}, "Skip to the failure")] : [];
  if (!bug) return [...drawGuide(guide), ...skip];
  return [
    make("h2", {}, bug.title), make("p", {class: "tale", tabindex: 0}, bug.story), ...skip,
    make("p", {class: "quiet"}, "Start over keeps this bug, so you can provoke it yourself.")
  ];
}

/* Return the client's operations, newest first. A write also has the fate of its entry. */
function operationsAt(run, frame) {
  const rows = new Map();
  for (const row of [...frame.operations, ...writesAt(run, frame)])
    rows.set(row.number, {...rows.get(row.number), ...row});
  return [...rows.values()].sort((a, b) => b.calledAt - a.calledAt);
}

function drawOperations(operations) {
  const drawRow = ({name, answer, isWrong, kind = "read", text, position}) => make(
      "li", {class: `write-${kind}${isWrong ? " wrong" : ""}`},
      make("p", {}, make("b", {}, name), answer ? ` → ${answer}` : ""),
      text ? make("span", {}, text) : "",
      kind === "lost" ? actionButton("explain", {"data-value": position}, "Why?") : "");
  if (operations.length === 0) return [];
  return [make("h2", {}, "What the client was told"), make("ol", {}, ...operations.map(drawRow))];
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

function showSlider(slider, value) {
  slider.value = value;
  update(slider.nextSibling, value + slider.dataset.unit);
}

/* The sidebar is drawn again only if it has changed, or if `page.sidebarKey` was cleared. */
function drawSidebar(page, frame) {
  const {run} = page, guide = guideAt(run, frame), operations = operationsAt(run, frame);
  const isAtEnd = frame.timeNs >= run.end || Boolean(player.explanation && run.failure);
  const {lossPercent, delayMs} = frame.state;
  const key = JSON.stringify([operations, guide, isAtEnd, lossPercent, delayMs]);
  if (key === page.sidebarKey) return;

  page.sidebarKey = key;
  update(byId("failure"), ...isAtEnd ? drawEnd(run) : []);
  document.body.classList.toggle("has-failed", isAtEnd && Boolean(run.failure));
  update(
      byId("guide"),
      ...isAtEnd && run.failure && !page.detour ? [] : drawIntroduction(page, guide));
  update(byId("client"), ...drawOperations(operations));
  showSlider(byId("loss"), lossPercent);
  showSlider(byId("delay"), delayMs);
  for (const tool of byId("tools").querySelectorAll("button"))
    tool.classList.toggle("hinted", tool.dataset.do === guide.action && !page.detour);
}

function drawLessonRow({number, name, summary, needsProcesses}) {
  const words = [make("b", {}, name), make("span", {}, summary)];
  if (!needsProcesses) return make("li", {}, make("a", {href: `#lesson=${number}`}, ...words));
  const note =
      make("span", {}, "It needs real processes: ", make("kbd", {}, `ringside learn ${number}`));
  return make("li", {}, make("p", {}, words[0], note));
}

function drawMenus({bugs, lessons}) {
  const groupOf = bug => bug.isFeatured ? "start with these" : bug.group;
  for (const label of new Set([...bugs.filter(bug => bug.isFeatured), ...bugs].map(groupOf))) {
    const members = bugs.filter(bug => groupOf(bug) === label);
    byId("bugs").append(
        make("optgroup", {label}, ...members.map(bug => new Option(bug.title, bug.name))));
  }
  byId("lessons").append(...lessons.map(drawLessonRow));
}
