"use strict";
const byId = id => document.getElementById(id);
const screenBox = byId("screen"), slider = byId("slider"), speed = byId("speed"),
      caption = byId("caption");
const COLUMNS = 120, ROWS = 36 /* visible rows */, FIRST_STYLE = 0xe000;
const SECOND_HALF = "\ue100";               /* follows a wide character */
const TOP = 48, LEFT = 92, ROW_HEIGHT = 18; /* of the diagram, as in chart_svg.c */
const diagram =
    byId("diagram").attachShadow({mode: "open"}); /* isolates the drawing's styles from the page */
let frames = [], diagrams = [], drawn = [], current = -1, playing = 0, shownLesson;
let chosenView = "picture"; /* or "clients", "terminal", "messages" or "phases" */
const layouts = new Map();  /* by lesson title */
let ownLink;                /* the newest address that go() has set */
let chapters = [];          /* the frames in the table of contents */
let chosenStep;             /* of the explanation */
let zoom = 1;               /* of the diagram */
let stops = [];             /* the frames at the slider's whole numbers */
let rates = [];             /* commits per second, by frame */
const button = action => document.querySelector(`[data-do=${action}]`);
const isPhone = () => innerWidth < 600;
const rowHeight = () => isPhone() ? 3 * ROW_HEIGHT : ROW_HEIGHT;

/* ---- frames ---- */

async function unpack(text) {
  const bytes = Uint8Array.from(atob(text), c => c.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate"));
  return new Response(stream).json();
}

/* `asked` is the page whose question this page answers. */
function readPage(page, previous) {
  const title = `Raft lesson ${page.number}: ${page.name}`;
  const isAnswer = previous?.title === title && previous.right !== undefined;
  return {...page, title, asked: isAnswer ? previous : null};
}

/* Complete the frames from web_page.c. A row, a caption or a lesson's page stays until a later
 * frame replaces it. */
function readFrames(written) {
  let rows = [], caption = "", lesson = null;
  return written.map(({page, timeUs, ...frame}) => {
    rows = frame.rows.map((row, y) => row || rows[y]);
    caption = page ? "" : frame.caption || caption;
    if (page) lesson = readPage(page, lesson);
    return {...frame, time: timeUs / 1e6, isEvent: frame.caption !== "", rows, caption, lesson};
  });
}

/* Few fonts make block elements fill their cells. Block 0 is the upper half, 1 to 8 grow from the
 * bottom, 9 to 15 shrink to the left, and 16 is the right half. */
function fillBlock(box, block) {
  const [side, eighths] = block === 0 ? ["bottom", 4]
      : block <= 8                    ? ["top", block]
      : block < 16                    ? ["right", 16 - block]
                                      : ["left", 4];
  box.className = "block";
  box.style.background =
      `linear-gradient(to ${side}, currentcolor ${12.5 * eighths}%, transparent 0)`;
}

function cell(character) {
  const box = document.createElement("i");
  box.textContent = character.replace(SECOND_HALF, "");
  if (character.endsWith(SECOND_HALF)) box.style.width = "2ch";
  if ("│┃├┤┬┴┼╭╮╰╯║╔╗╚╝╠╣╦╩╬".includes(character)) box.className = "line";
  if (character >= "▀" && character <= "▐")
    fillBlock(box, character.charCodeAt(0) - "▀".charCodeAt(0));
  return box;
}

function drawRow(row) {
  return row.split(/(?=[\ue000-\ue0ff])/).map(part => {
    const span = document.createElement("span");
    span.className = "s" + (part.charCodeAt(0) - FIRST_STYLE);
    span.append(...part.slice(1)
                    .split(/([^ -~]\p{Mn}*\ue100?|.\p{Mn}+)/u)
                    .filter(Boolean)
                    .map(text => /[^ -~]/.test(text) ? cell(text) : text));
    return span;
  });
}

/* All pages of a lesson share one layout, so that the peers and the cells stay in place. The ring
 * is left out if most pages are about the logs. */
function layoutOf(title) {
  if (!layouts.has(title)) {
    const states =
        frames.filter(frame => frame.lesson?.title === title).map(({state,
                                                                    mark}) => ({...state, mark}));
    const pages = states.filter(state => state.mark === "p");
    layouts.set(title, {
      columns: Math.max(...states.map(state => state.peers[0].log.length)),
      onlyLogs: 2 * pages.filter(state => state.onlyLogs).length > pages.length
    });
  }
  return layouts.get(title);
}

function pictureOf({state, lesson, headline, mark, named}, isNarrow, isTall) {
  const {columns, ...layout} = lesson ? layoutOf(lesson.title) : {};
  return drawPicture(
      {...state, ...layout, headline, isFailure: mark === "x", named, isTall, isLesson: !!lesson},
      columns, isNarrow);
}

/* In a low window, the steps of a failure leave room only for a flat ring. */
const hasTallStage = () => innerWidth >= 900 &&
    (frames[current].lesson || innerHeight >= 860 || !document.body.matches(".explained"));

function drawScreen() {
  const {rows, tabsRow, panesEnd} = frames[current];
  if (screenBox.hidden)
    return byId("picture").replaceChildren(
        ...pictureOf(frames[current], isPhone(), hasTallStage()));
  rows.forEach((row, y) => {
    const line = screenBox.children[y] ?? screenBox.appendChild(document.createElement("div"));
    /* the timeline, the keys and the tabs of the terminal don't work here */
    line.hidden = y >= Math.max(panesEnd, ROWS - 1);
    line.className = y === tabsRow ? "tabs" : "";
    if (drawn[y] === row) return;
    drawn[y] = row;
    line.replaceChildren(...drawRow(row));
  });
}

/* ---- the current frame ---- */

function show(number) {
  const next = Math.max(0, Math.min(number, frames.length - 1)), frame = frames[next],
        before = frames[current];
  if (next === current) return;
  current = next;
  drawScreen();
  if (!before || before.lesson?.title !== frame.lesson?.title) spanSlider(frame.lesson?.title);
  moveSlider();
  slider.setAttribute("aria-valuetext", `${clock(frame.time)}, ${frame.caption}`);
  caption.children[0].textContent = clock(frame.time);
  caption.children[1].textContent = byId("event").textContent = frame.caption;
  if (!before || before.part !== frame.part) drawDiagram(frame.part);
  followDiagram(frame);
  showLesson(frame.lesson);
  followChapters();
  followExplanation();
  followOperations();
  followPlan();
  followPhases();
  followGraph();
}

function followChapters() {
  const chapter = chapters.findLast(i => i <= current), list = byId("chapters");
  for (const item of list.querySelectorAll("button")) {
    const isCurrent = +item.value === chapter;
    if (isCurrent) list.scrollTop = item.offsetTop - list.clientHeight / 2;
    item.setAttribute("aria-current", isCurrent);
  }
}

/* Text in `backquotes` is a key or appears on the screen. A plural ending belongs to the marked
 * word. A citation stays on one line, and so does a name such as "term-4" or "peer 5". */
const markUp = text =>
    text.replace(/`([^`]*)`(s\b)?/g, "`$1$2`")
        .split("`")
        .flatMap(
            (part, i) => i % 2
                ? make("kbd", {}, part)
                : part.split(/(\[(?:Raft|Thesis) .*?\]|\b(?:[Tt]erm|[Pp]eer|[Ii]ndex)[- ]\d+)/)
                      .map(
                          (words, j) => make(
                              j % 2 && words[0] === "[" ? "cite" : "span",
                              j % 2 ? {class: "unbroken"} : {}, words)));

function titleOf(lesson) {
  const number = `Raft lesson ${lesson.number}`, first = lesson.name.slice(0, 1),
        rest = lesson.name.slice(1);
  return [make("small", {}, number), " ", first.toUpperCase() + rest];
}

/* Return the answer to a page's exercise or prediction, or undefined if the page has neither. */
const answerOf = ({solution, choices, right}) => solution ?? choices[right];

/* Mark up the text of a page, and emphasize the question of a prediction. */
function textOf(lesson) {
  if (lesson.choices.length === 0 || lesson.exercise) return markUp(lesson.text);
  const question = lesson.question;
  return [
    ...markUp(lesson.text.slice(0, -question.length)), make("strong", {}, ...markUp(question))
  ];
}

/* Show the choices of a prediction, or the answer to the previous page's question. */
function showPrediction({choices, choice, asked}) {
  byId("choices").hidden = choices.length === 0;
  byId("choices").replaceChildren(
      make("b", {}, "Your prediction"),
      ...choices.map(
          (text, i) =>
              make("button", {"data-do": "choose", value: i, "aria-pressed": i === choice}, text)));
  byId("answer").hidden = byId("question").hidden = !asked;
  if (!asked) return;
  byId("question").replaceChildren(...markUp(asked.question));
  const [style, verdict] = asked.choice === undefined ? ["", ""]
      : asked.choice === asked.right                  ? ["right", "Right! "]
                                                      : ["wrong", "Not quite. "];
  byId("answer").className = style;
  byId("answer").replaceChildren(
      make("b", {}, verdict), `Answer: ${answerOf(asked)}.`,
      style === "wrong" ? ` You chose: ${asked.choices[asked.choice]}.` : "");
}

/* Store the reader's prediction. Without a button, move on to the next choice. */
function choose(pressed) {
  const {lesson} = frames[current], buttons = byId("choices").querySelectorAll("button");
  if (!lesson?.choices.length) return;
  lesson.choice = pressed ? +pressed.value : ((lesson.choice ?? -1) + 1) % buttons.length;
  buttons.forEach((item, i) => item.setAttribute("aria-pressed", i === lesson.choice));
  buttons[lesson.choice].scrollIntoView({block: "nearest"});
}

const isUnsolved = lesson => lesson?.exercise && !lesson.isSolved;

/* Reveal the solution of this page's exercise, or else go to the next page. */
function turnPage() {
  const {lesson} = frames[current];
  if (!isUnsolved(lesson)) return go(marks("p").find(i => i > current));
  lesson.isSolved = true;
  showLesson(lesson);
  byId("solution").scrollIntoView({block: "nearest"});
}

function showLesson(lesson) {
  byId("lesson").hidden = !lesson;
  if (!lesson) return;
  const all = marks("p"), pages = all.filter(i => frames[i].lesson.title === lesson.title);
  button("page-back").setAttribute("aria-disabled", current <= all[0]);
  button("page").setAttribute("aria-disabled", current >= all.at(-1) && !isUnsolved(lesson));
  button("page").textContent = isUnsolved(lesson) ? "Answer" : "Next";
  byId("solution").hidden = !lesson.isSolved;
  if (lesson === shownLesson) return;
  shownLesson = lesson;
  byId("number").textContent = `page ${pages.filter(i => i <= current).length} of ${pages.length}`;
  byId("pages").replaceChildren(
      ...pages.map((i, n) => new Option(`${n + 1}. ${firstSentence(frames[i].lesson)}`, i)));
  byId("pages").value = pages.findLast(i => i <= current);
  byId("lessons").value = pages[0];
  document.title = lesson.title;
  document.querySelector("h1").replaceChildren(...titleOf(lesson));
  byId("text").replaceChildren(...textOf(lesson));
  showPrediction(lesson);
  byId("exercise").hidden = !lesson.exercise;
  byId("exercise").lastChild.replaceChildren(...markUp(lesson.exercise ?? ""));
  byId("solution").lastChild.replaceChildren(...markUp(lesson.solution ?? ""));
}

/* ---- explanation ---- */

const explanationSteps = () => [...byId("explanation").querySelectorAll("button:enabled")];
const explainedFrames = () => explanationSteps().map(step => +step.value);

/* Link each step to the first frame that includes its event. --from and --to can leave a step
 * without one. */
function addExplanation() {
  if (marks("p").length > 0) return;
  for (const step of explanationSteps()) {
    const {event, peers, index, from, to, text, kind} = step.dataset;
    step.value = +event < frames[0].event ? -1 : frames.findIndex(frame => frame.event >= +event);
    step.disabled = step.value < 0;
    if (!step.disabled)
      frames[step.value].named = {
        peers: peers.split(" ").map(Number),
        index: +index,
        message: from &&
            {
              from, to, text, kind
            }
      };
  }
  if (explanationSteps().length === 0) return;
  const isLoss = !byId("verdict").matches("button");
  document.body.classList.add(isLoss ? "loss" : "explained");
  /* a run that did not fail only offers its explanation */
  byId("explanation").hidden = byId("numbers").hidden = isLoss;
  byId("offer").hidden = !isLoss;
  byId("offer").textContent = `Explain: ${byId("explanation").firstElementChild.textContent}`;
  byId("plan").open = false;
  addCaptions();
  byId("keys").insertAdjacentHTML("beforeend", " &ensp;<kbd>↑</kbd> <kbd>↓</kbd> explain");
}

/* In the picture view, the current step is a large caption, and each step has a numbered button. */
function addCaptions() {
  byId("numbers").append(make("h2", {}, byId("explanation").firstElementChild.textContent));
  explanationSteps().forEach((step, n) => {
    Object.assign(step.dataset, {do: "explain", step: n});
    byId("sentences").append(make("p", {class: step.className, "data-step": n}, step.textContent));
    byId("numbers").append(
        make("button", {class: step.className, "data-do": "explain", "data-step": n}, n + 1));
  });
}

/* Return the number of the step that explains the current frame, or -1. Several steps can share a
 * frame. */
const currentStep = () => byId("explanation").hidden ? -1
    : explainedFrames()[chosenStep] === current      ? chosenStep
                                                     : explainedFrames().indexOf(current);

function explain(step) {
  if (explainedFrames()[step] === undefined) return;
  byId("explanation").hidden = byId("numbers").hidden = false;
  byId("offer").hidden = true;
  go(explainedFrames()[chosenStep = step]);
  followExplanation();
}

function followExplanation() {
  const list = byId("explanation").lastElementChild, number = currentStep();
  for (const part of document.querySelectorAll("[data-step]"))
    part.setAttribute("aria-current", +part.dataset.step === number);
  const step = explanationSteps()[number];
  if (!step) return;
  /* scroll by whole steps, so that the first visible one is complete */
  const top = Math.min(
      step.offsetTop,
      Math.max(list.scrollTop, step.offsetTop + step.offsetHeight - list.clientHeight));
  list.scrollTop =
      [...list.querySelectorAll("button")].find(other => other.offsetTop >= top - 1).offsetTop;
}

/* ---- client operations ---- */

const operations = [...byId("operations").querySelectorAll("button")];
/* The time axis has equal steps between calls and answers, because only their order matters. */
const moments =
    [...new Set(operations.flatMap(({dataset}) => [+dataset.call, +dataset.answer]))].sort(
        (a, b) => a - b);
const placeOnAxis = event =>
    moments.filter(moment => moment <= event).length / (moments.length + 1);

function addOperations() {
  button("clients").hidden = operations.length === 0 || marks("p").length > 0;
  for (const row of operations) {
    const {call, answer} = row.dataset, isOpen = row.matches(".open");
    row.style.cssText = `--call:${placeOnAxis(call)};--answer:${isOpen ? 1 : placeOnAxis(answer)}`;
    row.value = frames.findIndex(frame => frame.event >= (isOpen ? call : answer));
  }
}

const followOperations = () =>
    byId("operations").style.setProperty("--now", placeOnAxis(frames[current].event));

/* ---- plan ---- */

const failedLine = +byId("failure").querySelector("h2")?.dataset.line;

/* List the plan, and offer it for download. The command may wrap, but not between an option and its
 * value. */
function addPlan() {
  const command = byId("command").textContent, {plan} = byId("download").dataset,
        lines = plan.split("\n");
  byId("plan").hidden = byId("repeat").hidden = !command;
  byId("command").replaceChildren(
      ...command.split(/ (?=--|\S+$)/)
          .flatMap((words, i) => [i ? " " : "", make("span", {}, words)]));
  byId("download").href = "data:application/octet-stream," + encodeURIComponent(plan);
  byId("steps").append(...lines.flatMap(
      (text, i) => text
          ? make("li", {value: i + 1, class: i + 1 === failedLine ? "failed" : ""}, text)
          : []));
}

/* Mark the newest step, and scroll there. At the failure, scroll to the step that failed. */
function followPlan() {
  const {line, mark} = frames[current], list = byId("steps");
  for (const item of list.children) {
    const isCurrent = item.value === (mark === "x" && failedLine || line);
    if (isCurrent) list.scrollTop = item.offsetTop - list.clientHeight / 2;
    item.setAttribute("aria-current", isCurrent);
  }
}

/* ---- phases ---- */

const phases = [...byId("phases").querySelectorAll("button")];

function addPhases() {
  button("phases").hidden = phases.length === 0 || marks("p").length > 0;
  for (const phase of phases)
    phase.value = frames.findIndex(frame => frame.time >= +phase.dataset.time);
}

function followPhases() {
  const shown = phases.findLast(phase => +phase.value <= current);
  for (const phase of phases) phase.setAttribute("aria-current", phase === shown);
}

/* Return a label for the graph that spans each phase. */
const phaseLabels = () => phases.map((phase, i) => {
  const left = 100 * timeShare(phase.value),
        right = i + 1 < phases.length ? 100 * timeShare(phases[i + 1].value) : 100;
  return make(
      "span", {title: phase.textContent, style: `left:${left}%;width:${right - left}%`},
      make("b", {}, phase.lastChild.textContent));
});

/* ---- graph ---- */

const STEADY_TENTHS =
    10; /* a steady load commits entries in at least this many tenths of a second */
const WINDOW = {
  commits: 10,
  seconds: 0.25
}; /* the minimum over which a rate is averaged */

/* Return the commits per second just before each frame, or [] without a steady load. The highest
 * commit index so far counts, because peers forget theirs when they restart. Only runs with long
 * logs have `commits` in their states. If the logs are unknown, successful `answers` count. */
function commitRates() {
  let highest = 0, from = 0;
  const commits =
      frames.map(({state}) => highest = Math.max(highest, state.answers ?? state.commits ?? 0));
  const times = frames.filter((_, i) => commits[i] > commits[i - 1]).map(frame => frame.time);
  if (new Set(times.map(time => Math.floor(10 * time))).size < STEADY_TENTHS) return [];
  const span =
      Math.max(WINDOW.seconds, WINDOW.commits * (times.at(-1) - times[0]) / (highest - commits[0]));
  return frames.map(({time}, i) => {
    while (from < i && time - frames[from + 1].time >= span) from++;
    const passed = time - frames[from].time;
    return passed >= span ? (commits[i] - commits[from]) / passed : undefined;
  });
}

/* The graph shares its time axis with the slider. A vertical line continues each fault's mark. */
function addGraph() {
  rates = marks("p").length > 0 ? [] : commitRates();
  const first = rates.findIndex(rate => rate !== undefined);
  if (first < 0) return;
  const peak = Math.max(1, ...rates.slice(first)), unit = 10 ** Math.floor(Math.log10(peak)),
        top = Math.ceil(peak / unit) * unit;
  const line =
      rates.slice(first).map((rate, i) => `${timeShare(first + i)} ${1 - rate / top}`).join("L");
  const title = `${frames.at(-1).state.answers === undefined ? "commits" : "answers"} per second`;
  byId("graph").hidden = false;
  byId("graph").setAttribute("aria-label", `Graph of ${title}`);
  byId("graph").append(
      make("p", {}, make("span", {}, `${title}, 0 to ${top}`), make("span", {id: "rate"})),
      make("div", {id: "labels"}, ...phaseLabels()),
      make(
          "svg", {viewBox: "0 0 1 1", preserveAspectRatio: "none"},
          make("path", {class: "area", d: `M${timeShare(first)} 1L${line}V1z`}),
          make("path", {class: "faults", d: marks("f").map(i => `M${timeShare(i)} 0V1`).join("")}),
          make("path", {class: "rates", d: `M${line}`}), make("path", {id: "cursor"})));
}

function followGraph() {
  if (byId("graph").hidden) return;
  byId("cursor").setAttribute("d", `M${timeShare(current)} 0V1`);
  byId("rate").textContent =
      rates[current] === undefined ? "" : `now ${Math.round(rates[current])}/s`;
}

/* ---- diagram ---- */

/* Fit the diagram to a phone: omit the times and the label of the clients, move the lanes together,
 * and wrap the text of each row. */
function narrowDiagram(drawing) {
  const lanes = drawing.querySelectorAll(".h:not([style])"), width = byId("stage").clientWidth - 16;
  const lanesWidth = Math.min(22 * lanes.length, width / 2),
        end = +lanes[lanes.length - 1].getAttribute("x");
  const newX = x => 4 + (x - LEFT) * (lanesWidth - 14) / (end - LEFT),
        newY = y => TOP + (y - TOP) * rowHeight() / ROW_HEIGHT;
  const move = (node, name, to) => node.setAttribute(name, to(+node.getAttribute(name)));
  drawing.setAttribute("width", width);
  move(drawing, "height", newY);
  for (const node of lanes) move(node, "x", newX);
  for (const node of drawing.querySelectorAll("circle")) {
    move(node, "cx", newX);
    move(node, "cy", newY);
  }
  for (const node of drawing.querySelectorAll(":scope > path")) {
    const path = node.getAttribute("d"),
          half = path.includes("l") ? 4 : 0; /* a cross begins at its corner */
    node.setAttribute(
        "d",
        path.replace(
                /([ML])(\d+) (\d+)/g,
                (_, to, x, y) => `${to}${newX(+x + half) - half} ${newY(+y + half) - half}`)
            .replace(/V(\d+)/, (_, y) => "V" + newY(y))
            .replace(/H(\d+)/, (_, x) => "H" + newX(x)));
  }
  for (const node of drawing.querySelectorAll("g > rect")) { /* the marks of the causal chain */
    move(node, "y", y => newY(y + ROW_HEIGHT / 2) - rowHeight() / 2);
    node.setAttribute("height", rowHeight());
  }
  for (const node of drawing.querySelectorAll(".t, .h[style]")) node.remove();
  for (const node of drawing.querySelectorAll("text:not(.h)")) {
    const room = Math.floor((width - lanesWidth) / 7.8), y = newY(node.getAttribute("y") - 4) + 4;
    const lines =
        node.textContent.trim().match(new RegExp(`\\S.{0,${room - 1}}(?= |$)|\\S+`, "g")) ?? [];
    node.replaceChildren(...lines.map((line, i) => {
      const span = document.createElementNS(drawing.namespaceURI, "tspan");
      span.setAttribute("x", lanesWidth);
      span.setAttribute("y", y + 16 * i - 8 * (lines.length - 1));
      span.textContent = line;
      return span;
    }));
  }
}

function drawDiagram(part) {
  diagram.innerHTML = diagrams[part] +
      "<style>svg{background:none;display:block;overflow:visible}" +
      "#now{fill:#58a6ff;opacity:.22}" +
      "text:not(.t){font-size:14px;font-family:system-ui,sans-serif}" +
      "#peers{overflow:hidden;position:sticky;top:0;height:32px;margin-bottom:-32px;" +
      "background:var(--screen)}</style>";
  if (isPhone()) narrowDiagram(diagram.firstElementChild);
  /* keeps the peer numbers fixed while the diagram scrolls */
  const drawing = diagram.firstElementChild, peers = drawing.cloneNode();
  peers.id = "peers";
  peers.append(...drawing.querySelectorAll(".h"));
  diagram.prepend(peers);
  const marker = document.createElementNS("http://www.w3.org/2000/svg", "rect");
  marker.id = "now";
  marker.setAttribute("width", "100%");
  marker.setAttribute("height", rowHeight());
  drawing.prepend(marker);
  byId("causal-chain").hidden = !drawing.querySelector("g > rect");
  /* in a large window, enlarge the diagram */
  zoom = Math.max(
      1,
      Math.min(
          (byId("stage").clientWidth - 32) / drawing.getAttribute("width"), innerHeight / 720));
  drawing.style.zoom = peers.style.zoom = zoom;
}

function clickDiagram(event) {
  if (event.target.closest("#peers")) return;
  const y = event.clientY - diagram.querySelector("#peers + svg").getBoundingClientRect().top;
  const row = Math.round((y / zoom - TOP) / rowHeight()), {part} = frames[current];
  go(frames.findIndex(frame => frame.row === row && frame.part === part));
}

/* Mark the row of the current frame, and scroll there. */
function followDiagram(frame) {
  const y = TOP + frame.row * rowHeight(), box = byId("diagram");
  diagram.querySelector("#now").setAttribute("y", y - rowHeight() / 2);
  box.scrollTop = y * zoom - box.clientHeight / 2;
}

const marks = kinds =>
    frames.flatMap((frame, i) => frame.mark && kinds.includes(frame.mark) ? [i] : []);

/* ---- controls ---- */

function play(on) {
  cancelAnimationFrame(playing);
  playing = 0;
  document.body.classList.toggle("playing", on);
  button("play").setAttribute("aria-label", on ? "Pause" : "Play");
  caption.setAttribute("aria-live", on ? "off" : "polite");
  if (!on) return;
  if (current === frames.length - 1) show(0);
  let at = frames[current].at, last = performance.now();
  const advance = now => {
    at += (now - last) * speed.value;
    last = now;
    let next = current;
    while (next + 1 < frames.length && frames[next + 1].at <= at) next++;
    show(next);
    if (next + 1 < frames.length) playing = requestAnimationFrame(advance);
    else play(false);
  };
  playing = requestAnimationFrame(advance);
}

/* Stop playing and show a frame. Update the page's address, so that it links to this frame. */
function go(number) {
  play(false);
  if (number === undefined || number < 0) return;
  show(number);
  location.replace(ownLink = linkTo(current));
}

const lessonNumber = frame => frames[frame].lesson.number;
const pagesOf = number => marks("p").filter(i => lessonNumber(i) === number);

/* Return "#page=4" for a page of a lesson, "#lesson=7&page=4" if there are several lessons, or else
 * the frame's number. */
function linkTo(frame) {
  if (frames[frame].mark !== "p") return (marks("p").length > 0 ? "#frame=" : "#") + frame;
  const number = lessonNumber(frame), pages = pagesOf(number);
  return `#${pages.length < marks("p").length ? `lesson=${number}&` : ""}page=${
      pages.indexOf(frame) + 1}`;
}

/* Show the operations, the picture, the terminal, the space-time diagram or the phases. A phone is
 * too small for the terminal. */
function showView(view) {
  chosenView = view;
  if (view === "terminal" && isPhone()) view = "picture";
  const boxes = {
    clients: byId("clients"),
    picture: byId("picture"),
    terminal: screenBox,
    messages: byId("lanes"),
    phases: byId("phases")
  };
  for (const [name, box] of Object.entries(boxes)) {
    box.hidden = name !== view;
    button(name).setAttribute("aria-pressed", name === view);
  }
  document.body.classList.toggle("slide", view === "picture" && marks("p").length > 0);
  document.body.classList.toggle("captioned", view === "picture" && marks("p").length === 0);
  fit();
  drawScreen();
  byId("operations").scrollTop =
      byId("operations").scrollHeight; /* the wrong answer is near the end */
  followDiagram(frames[current]);
  followChapters();
  followExplanation();
  followPlan();
}

const actions = {
  clients: () => showView("clients"),
  picture: () => showView("picture"),
  terminal: () => showView("terminal"),
  messages: () => showView("messages"),
  phases: () => showView("phases"),
  "full-screen": () => document.fullscreenElement ? document.exitFullscreen()
                                                  : document.documentElement.requestFullscreen?.(),
  choose,
  play: () => play(!playing),
  back: () => go(current - 1),
  step: () => go(current + 1),
  election: () => go(marks("e").find(i => i > current)),
  "election-back": () => go(marks("e").findLast(i => i < current)),
  fault: () => go(marks("fx").find(i => i > current)),
  "fault-back": () => go(marks("fx").findLast(i => i < current)),
  failure: () => go(marks("x")[0]),
  explain: pressed => explain(+(pressed?.dataset.step ?? 0)),
  "explain-next": () => explain(
      currentStep() < 0 ? explainedFrames().findIndex(i => i > current) : currentStep() + 1),
  "explain-back": () => explain(
      currentStep() < 0 ? explainedFrames().findLastIndex(i => i < current) : currentStep() - 1),
  page: turnPage,
  "page-back": () => go(marks("p").findLast(i => i < current)),
  first: () => go(0),
  last: () => go(frames.length - 1),
  faster: () => {
    speed.selectedIndex = Math.min(speed.selectedIndex + 1, speed.length - 1);
  },
  slower: () => {
    speed.selectedIndex = Math.max(speed.selectedIndex - 1, 0);
  },
};
const keys = {
  " ": "play",
  ArrowLeft: "back",
  ArrowRight: "step",
  "<": "election-back",
  ">": "election",
  "{": "fault-back",
  "}": "fault",
  "!": "failure",
  Enter: "page",
  Backspace: "page-back",
  ",": "back",
  ".": "step",
  Home: "first",
  End: "last",
  PageDown: "page",
  PageUp: "page-back",
  "+": "faster",
  "-": "slower",
  f: "full-screen",
  a: "choose",
  v: "explain",
  ArrowDown: "explain-next",
  ArrowUp: "explain-back",
};
const lessonKeys = {
  ArrowLeft: "page-back",
  ArrowRight: "page"
};

function listen() {
  slider.addEventListener(
      "pointerdown", () => go(current)); /* pressing the handle causes no input event */
  slider.addEventListener("input", () => go(frameAt(+slider.value)));
  for (const menu of [byId("lessons"), byId("pages")])
    menu.addEventListener("change", () => {
      go(+menu.value);
      menu.blur();
    });
  document.addEventListener("click", event => {
    const target = event.target.closest("button");
    if (!target) return;
    target.dataset.do ? actions[target.dataset.do](target) : go(+target.value);
    if (event.detail > 0)
      target.blur(); /* after a click, space and Enter must not press this button again */
  });
  document.addEventListener("keydown", event => {
    const inLesson = marks("p").length > 0 ? lessonKeys[event.key] : undefined;
    const action = actions[inLesson ?? keys[event.key]], on = event.target;
    if (!action || event.ctrlKey || event.altKey || event.metaKey || on.tagName === "SELECT")
      return;
    if (event.key.startsWith("Page") && marks("p").length === 0) return;
    if (keys[event.key].startsWith("explain") && !document.body.matches(".loss, .explained"))
      return;
    if ((event.key === " " || event.key === "Enter") && on.closest("button, summary, a") &&
        !(event.key === "Enter" && on.matches("#choices [aria-pressed=true]")))
      return;
    event.preventDefault();
    action();
  });
  diagram.addEventListener("click", clickDiagram);
  addEventListener("hashchange", () => {
    if (location.hash !== ownLink) go(firstFrame(location.hash));
  });
  addEventListener("beforeprint", drawHandout);
  addEventListener("afterprint", () => {
    if (shownLesson) document.title = shownLesson.title;
  });
  button("full-screen").hidden = !document.fullscreenEnabled;
  addEventListener("resize", () => {
    drawDiagram(frames[current].part);
    showView(chosenView);
  });
}

/* ---- page ---- */

/* Choose the font size at which the dashboard fits into the window. */
function fit() {
  const probe = document.createElement("span"), stage = byId("stage"), PADDING = 16;
  probe.textContent = "0".repeat(100);
  probe.style.cssText = "position:fixed;font:100px var(--mono)";
  stage.append(probe);
  const ratio = probe.getBoundingClientRect().width / 10000;
  probe.remove();
  const height = innerWidth < 900 ? Infinity : stage.clientHeight - PADDING;
  const size =
      Math.min((stage.clientWidth - PADDING) / (COLUMNS + 0.5) / ratio, height / ROWS / 1.25);
  screenBox.style.fontSize =
      Math.floor(size * 1.25) / 1.25 + "px"; /* rows of whole pixels leave no gaps in lines */
}

const firstSentence = ({text}) =>
    (text || "Exercise").replaceAll("`", "").match(/^.*?[.?!](?= |$)|^.*/)[0];

/* Make the slider span the current lesson, with equal distances between its pages, or else the
 * whole recording. */
function spanSlider(title) {
  const shown = chapters.filter(i => frames[i].lesson?.title === title);
  stops = title ? shown : [0, frames.length - 1];
  slider.max = stops.length - 1;
  byId("marks").replaceChildren(...shown.map(
      (i, n) => make(
          "i", {
            class: frames[i].chapter.kind,
            style: `left:${100 * positionOf(i) / (+slider.max || 1)}%`
          },
          title ? n + 1 : "")));
}

/* The position of a frame's time in the recording, from 0 to 1. Below a graph, the slider is a time
 * axis. */
const timeShare = frame =>
    (frames[frame].time - frames[0].time) / (frames.at(-1).time - frames[0].time);

function positionOf(frame) {
  if (!byId("graph").hidden) return timeShare(frame);
  const n = stops.findLastIndex(stop => stop <= frame);
  return n < 0 ? 0 : n + 1 < stops.length ? n + (frame - stops[n]) / (stops[n + 1] - stops[n]) : n;
}

/* Return the frame at a position of the slider. Near the number of a page, return that page. */
function frameAt(position) {
  if (!byId("graph").hidden) return frames.findLastIndex((_, i) => timeShare(i) <= position);
  const n = Math.floor(position), nearest = Math.round(position);
  if (Math.abs(position - nearest) < (frames[current].lesson ? 0.2 : 1e-9)) return stops[nearest];
  return Math.round(stops[n] + (position - n) * (stops[n + 1] - stops[n]));
}

function moveSlider() {
  const position = slider.value = positionOf(current);
  byId("track").style.setProperty("--done", position / (+slider.max || 1));
  if (frames[current].lesson)
    [...byId("marks").children].forEach((mark, n) => mark.classList.toggle("done", n <= position));
}

/* List the pages of the lessons, or else the chapters of the run. */
function addChapters(ofRun) {
  const rows = marks("p").length > 0
      ? marks("p").map(frame => ({frame, kind: "p", text: firstSentence(frames[frame].lesson)}))
      : ofRun;
  chapters = rows.map(row => row.frame);
  for (const {frame, kind, text} of rows) frames[frame].chapter = {kind, text};
  if (marks("p").length > 0) {
    document.body.classList.add("lesson");
    byId("keys").insertAdjacentHTML("afterbegin", "<kbd>Enter</kbd> next &ensp;");
    byId("contents").textContent = "Pages";
  }
  let title = frames[chapters.at(-1)]?.lesson?.title; /* a single lesson needs no heading */
  for (const {frame: i, kind, text} of rows) {
    const item = document.createElement("li"), {time, lesson} = frames[i];
    if (lesson?.title !== title) {
      title = lesson.title;
      byId("lessons").hidden = false;
      byId("lessons").append(new Option(`${lesson.number}: ${lesson.name}`, i));
      byId("chapters")
          .append(Object.assign(
              document.createElement("li"), {className: "title", textContent: title}));
    }
    item.innerHTML = `<button class="${kind}" value="${i}"><time></time><span></span></button>`;
    item.querySelector("time").textContent = clock(time);
    item.querySelector("span").textContent = text;
    byId("chapters").append(item);
  }
}

const runTitle = () => [...document.querySelectorAll("header h1, #verdict, #about")]
                           .map(part => part.textContent)
                           .join(" · ");

function drawAnswerKey() {
  const rows = marks("p").filter(i => answerOf(frames[i].lesson)).map(i => {
    const {lesson} = frames[i], number = lessonNumber(i);
    return make(
        "div", {class: "answer"},
        make("h2", {}, `Lesson ${number}, page ${pagesOf(number).indexOf(i) + 1}`),
        make("b", {}, ...markUp(lesson.question)),
        make("p", {}, "Answer: ", ...markUp(answerOf(lesson).replace(/\.?$/, "."))));
  });
  return rows.length > 0 ? [make("h1", {}, "Answer key"), ...rows] : [];
}

/* A printout has the picture and the text of each lesson page, or else of each row of the table of
 * contents. */
function drawHandout() {
  if (!byId("lessons").hidden)
    document.title = "Raft lessons"; /* browsers print the title on every sheet */
  const shown = chapters.length > 0 ? chapters.map(i => frames[i]) : [frames[current]];
  byId("handout").replaceChildren(
      ...shown.flatMap(frame => {
        const {lesson} = frame,
              pages = shown.filter(other => other.lesson?.title === lesson?.title),
              n = pages.indexOf(frame);
        return [
          n === 0 ? make("h1", {}, ...lesson ? titleOf(lesson) : [runTitle()]) : "",
          n === 0 && !lesson ? make(
                                   "p", {},
                                   [...byId("failure").querySelectorAll(":not(#cause)")]
                                       .map(part => part.textContent)
                                       .join(": "))
                             : "",
          make(
              "section", {class: lesson && answerOf(lesson) ? "question" : ""},
              make("div", {class: "picture"}, ...pictureOf(frame, false)),
              make(
                  "div", {},
                  make("h2", {}, lesson ? `Page ${n + 1} of ${pages.length}` : clock(frame.time)),
                  make(
                      "p", {},
                      ...lesson ? textOf(lesson) : markUp(frame.chapter?.text ?? frame.caption)),
                  lesson?.choices.length
                      ? make("ul", {}, ...lesson.choices.map(text => make("li", {}, text)))
                      : "",
                  lesson?.exercise ? make(
                                         "p", {class: "exercise"}, make("b", {}, "Exercise"),
                                         ...markUp(lesson.exercise))
                                   : ""))
        ];
      }),
      ...drawAnswerKey());
}

/* Return the frame that a link from linkTo() names. In a lesson, "#4" means page 4. If the link
 * names nothing, start at the lesson, the first step or the failure. */
function firstFrame(hash) {
  const link = new URLSearchParams(
      hash.slice(1).replace(/^\d+$/, marks("p").length > 0 ? "page=$&" : "frame=$&"));
  if (/^\d+$/.test(link.get("frame")) && frames[+link.get("frame")]) return +link.get("frame");
  const pages = link.has("lesson") ? pagesOf(+link.get("lesson")) : marks("p");
  return pages[link.get("page") - 1] ?? pages[0] ?? marks("p")[0] ??
      (document.body.matches(".explained") ? explainedFrames()[0] : marks("x")[0] ?? 0);
}

/* An open frame delays the load event. Otherwise, `chromium --print-to-pdf` could print before the
 * page is ready. */
const loading = document.body.appendChild(make("iframe", {hidden: ""}));
loading.contentDocument.open();

unpack(byId("frames").textContent)
    .then(content => {
      frames = readFrames(content.frames);
      diagrams = content.diagrams;
      addChapters(content.chapters);
      addPlan();
      addExplanation();
      addOperations();
      addPhases();
      addGraph();
      listen();
      show(firstFrame(location.hash));
      showView(button("clients").hidden ? "picture" : "clients");
    })
    .finally(() => {
      document.body.classList.remove("loading");
      loading.contentDocument.close();
      loading.remove();
    });
