/* The playground's state is a plan and a moment. This file turns clicks and keys into requests for
 * the engine (engine.h), and keeps the address and the undo list in step with the plan. */
const FRAME_MAX_MS = 100; /* after a longer gap, as in a hidden tab, the run resumes where it was */
const PLAN_FILE = "playground.plan";
const button = action => document.querySelector(`[data-do=${action}]`);
const page = {
  run: null,         /* the engine's reply to `run` or `act` */
  frame: null,       /* its reply to `frame` */
  explanation: null, /* its reply to `explain`, the `chosen` step and the time `askedAt` */
  bugs: [],
  earlier: [], /* what Undo returns to */
  isPlaying: false,
  isPressed: false, /* a button of the mouse is down, so nothing may move away under it */
  anchor: null,     /* the element whose popup is open */
  sidebarKey: "",   /* the sidebar is drawn again only if this changes */
  tasks: 0,
  lastTask: Promise.resolve()
};

/* Run a task after all earlier ones, so that each sees the run that the previous one has left. */
function enqueue(task) {
  page.tasks++;
  page.lastTask = page.lastTask.then(task).catch(reportError).finally(() => page.tasks--);
}

function toast(text) {
  byId("toast").replaceChildren(make("span", {}, text));
}

/* ---- drawing ---- */

function showSlider(slider, value) {
  slider.value = value;
  update(slider.nextSibling, value + slider.dataset.unit);
}

function draw() {
  const {run, frame, explanation} = page;
  if (!frame) return;

  const step = explanation?.steps[explanation.chosen], guide = step ? {} : guideAt(run, frame);
  drawScene(frame, step?.named, guide.peer);

  /* in motion, the captions of single messages would change too fast to be read */
  const events = notesUntil(run.events, frame);
  const caption = page.isPlaying ? frame.said || events.at(-1)?.text : frame.caption;
  update(
      byId("narration"),
      step ? `${explanation.chosen + 1}/${explanation.steps.length}: ${step.text}` : caption ?? "");
  update(byId("clock"), timeText(frame.time));
  byId("slider").value = frame.time;
  byId("slider").setAttribute("aria-valuetext", timeText(frame.time));
  byId("marks").style.setProperty("--done", frame.time / run.end || 0);

  const {lossPercent, delayMs} = frame.state;
  const key = JSON.stringify([
    events.length, writesAt(run, frame), guide, step, frame.time >= run.end, lossPercent, delayMs
  ]);
  if (key === page.sidebarKey) return;

  page.sidebarKey = key;
  drawSidebar(page, guide, page.bugs.find(bug => bug.name === run.bug));
  showSlider(byId("loss"), lossPercent);
  showSlider(byId("delay"), delayMs);
}

function showPane(name) {
  for (const pane of ["story", "plan"]) {
    byId(`${pane}-pane`).hidden = pane !== name;
    button(`show-${pane}`).setAttribute("aria-pressed", pane === name);
  }
}

function closePopup() {
  byId("popup").hidden = true;
  page.anchor?.focus({preventScroll: true});
  page.anchor = null;
}

/* ---- time ---- */

function play(isPlaying) {
  page.isPlaying = isPlaying;
  document.body.classList.toggle("playing", isPlaying);
  button("play").setAttribute("aria-label", isPlaying ? "Pause" : "Play");
  byId("narration").setAttribute("aria-live", isPlaying ? "off" : "polite");
}

async function show(moment, explanation = null) {
  const frame = await engine.call("frame", moment);
  if (frame.error) return refusePlan(frame);

  Object.assign(page, {frame, explanation});
  draw();
}

async function seek(moment) {
  play(false);
  await show(moment);
}

async function chooseStep(explanation, chosen) {
  const step = explanation.steps[chosen];
  if (!step) return;

  await show({time: step.time, position: step.position}, {...explanation, chosen});
  const item = byId("explanation").querySelector("[aria-current=true]");
  item?.closest("ol").scrollTo({top: item.offsetTop - 40});
}

async function explain(position) {
  const explanation = await engine.call("explain", {position});
  if (explanation.error) return refusePlan(explanation);
  if (explanation.steps.length === 0) return toast("There is nothing to explain at this moment.");

  play(false);
  showPane("story");

  /* a run that has just stopped stays at its failure */
  const {failure, end} = page.run, askedAt = page.frame.time;
  const first =
      failure && askedAt >= end ? explanation.steps.findIndex(({time}) => time >= end) : 0;
  await chooseStep({...explanation, askedAt}, Math.max(first, 0));
  document.querySelector("main").scrollIntoView();
}

function stepBy(step) {
  const {explanation, frame} = page;
  return explanation ? chooseStep(explanation, explanation.chosen + step)
                     : seek({time: frame.time, step});
}

async function reachEnd() {
  const {failure, limit, isOpenEnded, end} = page.run;
  if (isOpenEnded && !failure && !limit) return act("");

  await seek({time: end});
  if (failure) await explain(page.frame.position);
  else toast(limit ?? "The plan has ended. Press play to let the cluster go on.");
}

async function advance(realMs) {
  await show({time: page.frame.time, advance: 1e6 * realMs * byId("pace").value});
  if (page.run && page.frame.time >= page.run.end) await reachEnd();
}

/* `shownMs` is the real time up to which the run has been played. */
function animate(nowMs, shownMs = nowMs) {
  const isMoving = page.isPlaying && !page.isPressed && !page.anchor, isBusy = page.tasks > 0;
  if (isMoving && !isBusy) enqueue(() => advance(Math.min(nowMs - shownMs, FRAME_MAX_MS)));
  requestAnimationFrame(nextMs => animate(nextMs, isMoving && isBusy ? shownMs : nowMs));
}

/* ---- plans ---- */

function remember() {
  if (page.run) page.earlier.push({plan: page.run.plan, bug: page.run.bug, time: page.frame.time});
}

/* Download saves the editor's text, so the hash is only true of the file if that text has run. */
function hideStaleHash() {
  byId("rerun").hidden = byId("editor").value !== page.run?.plan;
}

function showRun(run) {
  const {plan, bug, hash, peers} = run;
  Object.assign(page, {run, sidebarKey: ""});
  drawTimeline(run);

  byId("other-size").text = peers === 1 ? "1 peer" : `${peers} peers`;
  byId("peers").value = byId("other-size").value = peers;
  byId("pre-vote").checked = run.hasPreVote;
  byId("bugs").value = bug;
  button("undo").setAttribute("aria-disabled", page.earlier.length === 0);
  update(
      byId("rerun"), make("code", {}, `ringside sim ${bug && `--bug ${bug} `}${PLAN_FILE}`),
      ...hash ? ["repeats this run. Its hash is ", make("span", {id: "hash"}, hash), "."] : []);
  hideStaleHash();

  try {
    history.replaceState(null, "", `#${new URLSearchParams(bug ? {bug, plan} : {plan})}`);
  } catch (error) { /* some browsers limit how often the address may change */
    toast("The address could not be updated.");
  }
}

function showText(plan) {
  byId("editor").value = plan;
  hideStaleHash();
  update(byId("error"));
}

/* Show the editor with an error. The previous run stays, unless the engine has lost it. */
function refusePlan({error, isFatal}) {
  if (isFatal) {
    if (page.frame) remember();
    page.run = page.frame = page.explanation = null;
  }
  if (!page.run) {
    update(
        byId("picture"),
        make("p", {class: "empty"}, "This plan cannot run. Edit it, or start over."));
    for (const id
             of ["narration", "marks", "rerun", "failure", "explanation", "guide", "writes",
                 "chapters"])
      update(byId(id));
  }

  play(false);
  showPane("plan");
  update(byId("error"), error);
  button("undo").setAttribute("aria-disabled", page.earlier.length === 0);
  byId("error").scrollIntoView({block: "nearest"});
}

/* Simulate a plan, and play it from its start. Undo passes the `time` to return to instead. */
async function load({plan, bug, time}) {
  showText(plan);
  byId("bugs").value = bug;
  update(byId("narration"), "Simulating…");

  const run = await engine.call("run", {plan, bug});
  update(byId("narration"));
  if (run.error) return refusePlan(run);

  if (time === undefined) {
    remember();
    play(true);
  }
  if (run.limit && time === undefined) toast(`${run.limit} The run stops at ${timeText(run.end)}.`);
  showRun(run);
  await show({time: time ?? 0});
}

/* Execute a command now, in place of the plan's future. With "", only let the run go on. */
async function act(command) {
  const run = await engine.call("act", {time: page.frame.time, command});
  if (run.isFatal) return refusePlan(run);
  if (run.error) {
    page.sidebarKey = ""; /* a slider must move back */
    play(false);
    draw();
    return toast(run.error);
  }

  if (!command && run.end <= page.run.end) play(false); /* the plan has stopped the clock */

  const hasDraft = byId("editor").value !== page.run.plan;
  if (command) remember();
  if (command && run.hasReplacedFuture)
    toast("Your action has replaced the future. Undo brings it back.");
  if (!hasDraft) showText(run.plan);
  showRun(run);
  await show({time: run.time});
}

function startOver() {
  const comment = `# From the playground. To run it:\n#   ringside sim ${PLAN_FILE}\n`;
  const settings =
      `${byId("peers").value} seed 1 preset watch${byId("pre-vote").checked ? " pre-vote on" : ""}`;
  showPane("story");
  return load({plan: `${comment}cluster ${settings}\nat 10s\n`, bug: ""});
}

async function openAddress() {
  const link = new URLSearchParams(location.hash.slice(1)), bug = link.get("bug") ?? "";
  closePopup();
  if (link.has("plan")) await load({plan: link.get("plan").replace(/\r\n/g, "\n"), bug});
  else await chooseBug(bug);

  const seconds = parseFloat(link.get("at"));
  if (page.run && seconds >= 0) await seek({time: Math.min(1e9 * seconds, page.run.end)});
}

function chooseBug(name) {
  const bug = page.bugs.find(bug => bug.name === name);
  showPane("story");
  return bug ? load({plan: bug.plan, bug: name}) : startOver();
}

/* ---- actions ---- */

const nextValue = () => writesAt(page.run, page.frame).length + 1;
const quoted = value => /^\w+$/.test(value) ? value : `"${value.replace(/["\\]/g, "\\$&")}"`;
/* With the peer 0, the client looks for a leader. */
const write = (value, peer) => act(`put x ${quoted(value)}${peer ? ` on ${peer}` : ""} nowait`);

/* Separate the leader and its next neighbors from the others, so that no card has to move. */
function partition() {
  const {peers, leader, groups} = page.frame.state, count = peers.length;
  if (groups.length > 0) return toast("There is already a partition. Heal it first.");

  const ids = peers.map((_, i) => (Math.max(leader, 1) - 1 + i) % count + 1);
  const few = ids.splice(0, Math.max(1, Math.ceil(count / 2) - 1));
  return act(`partition ${few.sort().join(" ")} | ${ids.sort().join(" ")}`);
}

function toggleLink(ends) {
  const [a, b] = ends.split(" ").map(Number);
  return act(`${isLinkCut(page.frame.state, a, b) ? "heal cuts" : "cut"} ${ends} > ${ends}`);
}

async function togglePlay() {
  const {run, frame} = page, isAtEnd = frame.time >= run.end;
  play(!page.isPlaying);
  if (!page.isPlaying || !isAtEnd) draw();
  else await (run.failure || run.limit ? show({time: 0}) : act(""));
}

/* Save the editor's text. If that is the running plan, the engine adds expectations. */
async function download() {
  const text = byId("editor").value;
  const {plan = text} = text === page.run?.plan ? await engine.call("save") : {};
  const href = `data:application/octet-stream,${encodeURIComponent(plan)}`;
  make("a", {download: PLAN_FILE, href}).click();
}

async function share() {
  try {
    await navigator.clipboard.writeText(location.href);
    toast("Copied. The link replays your whole story.");
  } catch (error) {
    toast("Copy the address of this page. It replays your whole story.");
  }
}

/* Each gets the `data-value` of its element, and the element. These work without a run. */
const pageActions = {
  "show-story": () => showPane("story"),
  "show-plan": () => showPane("plan"),
  reset: startOver,
  undo: () => page.earlier.length > 0 && load(page.earlier.pop()),
  apply: () => load({plan: byId("editor").value, bug: byId("bugs").value}),
  download,
  share: () => void share() /* the browser may ask for permission, which must not hold up the run */
};
const runActions = {
  play: togglePlay,
  back: () => stepBy(-1),
  step: () => stepBy(1),
  seek: time => seek({time: +time}),
  end: reachEnd,
  explain: position => explain(+(position ?? page.frame.position)),
  choose: step => page.explanation && chooseStep(page.explanation, +step),
  close: () => page.explanation && show({time: page.explanation.askedAt}),
  command: act,
  partition,
  heal: () => act("heal"),
  link: toggleLink,
  write: () => write(nextValue(), page.frame.state.leader),
  "write-here": id => write(byId("value").value, +id),
  peer: (id, element) => showPeerPopup(page.anchor = element, page.frame.state, +id, nextValue()),
  message: (fields, element) =>
      showPopup(page.anchor = element, element.getAttribute("aria-label"), make("p", {}, fields))
};

function perform(action, value, element) {
  closePopup();
  enqueue(() => (pageActions[action] ?? (page.run && runActions[action]))?.(value, element));
}

const press = element => perform(element.dataset.do, element.dataset.value, element);

function onClick({target}) {
  const element = target.closest("[data-do]");
  if (element) press(element);
  else if (!target.closest("#popup")) closePopup();
}

function onKey(event) {
  const {key, target} = event, isPress = key === "Enter" || key === " ";
  if (key === "Escape") return perform(page.anchor ? "dismiss" : "close");

  const isTaken = target.matches("input:not(#slider), textarea, select") ||
      (isPress && target.matches("button"));
  if (isTaken || event.ctrlKey || event.metaKey || event.altKey) return;
  if (key.startsWith("Arrow") && target.matches("#slider")) return;

  const action = {" ": "play", ArrowLeft: "back", ArrowRight: "step", u: "undo"}[key];
  const peer = /^\d$/.test(key) && document.querySelector(`[data-do=peer][data-value="${key}"]`);
  if (key === "Enter" && target.matches(".target")) press(target);
  else if (peer) press(peer);
  else if (action) perform(action);
  else return;
  event.preventDefault();
}

/* ---- start ---- */

async function addBugs() {
  const bugs = await engine.call("bugs");
  page.bugs = bugs.error ? [] : bugs;
  for (const label of new Set(page.bugs.map(bug => bug.group))) {
    const options = bugs.filter(bug => bug.group === label).map(bug => new Option(bug.name));
    byId("bugs").append(make("optgroup", {label}, ...options));
  }
}

function addListeners() {
  addEventListener("click", onClick);
  addEventListener("keydown", onKey);
  addEventListener("resize", draw);
  addEventListener("hashchange", () => enqueue(openAddress));
  document.querySelector("main").addEventListener(
      "pointerdown", ({target}) => page.isPressed = !target.closest("select"));
  for (const name of ["pointerup", "pointercancel", "contextmenu", "blur"])
    addEventListener(name, () => page.isPressed = false);

  /* after a click, the space bar must pause, and not repeat the action */
  addEventListener("click", ({target, detail}) => detail > 0 && target.closest("button")?.blur());

  byId("editor").onfocus = () => play(false); /* a growing plan would move the cursor */
  byId("editor").oninput = hideStaleHash;
  byId("popup").onsubmit = event => event.preventDefault();
  byId("peers").onchange = byId("pre-vote").onchange = () => perform("reset");
  byId("bugs").onchange = ({target: {value}}) => enqueue(() => chooseBug(value));
  byId("loss").oninput = byId("delay").oninput = ({target}) => showSlider(target, target.value);
  byId("loss").onchange = ({target}) => perform("command", `drop ${target.value}%`);
  byId("delay").onchange = ({target}) => perform("command", `delay ${target.value}ms`);

  let wanted; /* dragging asks for more moments than the engine can show */
  byId("slider").oninput = ({target: {value}}) => {
    wanted = value;
    enqueue(() => page.run && value === wanted && seek({time: +value}));
  };
}

addListeners();
enqueue(addBugs);
enqueue(openAddress);
requestAnimationFrame(animate);
