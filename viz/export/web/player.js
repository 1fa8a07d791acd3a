/* The player of all web pages (player.html): the picture, the controls, the table of contents and
 * the explanations. Its source is either recorded frames (web_page.js) or the simulator
 * (ctl/playground/page.js).
 *
 * A place is a number that orders the moments of a story; only the source knows its unit. The
 * source calls setStory(), and then present() with each frame. It has these functions, which may
 * return promises:
 *     show(place, step)  present that moment; `step` is from an explanation, or undefined
 *     step(direction)    present the next or the previous event
 *     resume()           prepare to play
 *     advance(ms)        play for so long
 *     decorate(frame)    return members to add to the state of the picture
 *     isHeld()           optional: return true if nothing may move now
 *     sequel()           optional: return what follows the last page, as its `name` and an `open()`
 */
for (const template of document.querySelectorAll("template"))
  document.querySelector(template.dataset.before).before(template.content);

const byId = id => document.getElementById(id);
const button = action => document.querySelector(`[data-do=${action}]`);
const slider = byId("slider"), speed = byId("speed");
const isPhone = () => innerWidth < 600;
const FRAME_MAX_MS = 100; /* after a longer gap, as in a hidden tab, the run resumes where it was */
const CHAPTERS_SHOWN = 60, TICKS_SHOWN = 300; /* of a story that hides its future */
const player = {
  source: null,
  story: null,
  frame:
      null, /* has a place, a time in seconds, a state, a caption, and perhaps a mark and lesson */
  axis: null, /* maps places to positions of the slider, and back */
  explanation: null,
  chosenStep: 0,
  playing: 0, /* the request for the next animation frame, or 0 while paused */
  tasks: []
};

/* Run a task after all earlier ones, so that each sees what the previous one has left. */
async function enqueue(task) {
  if (player.tasks.push(task) > 1) return;
  for (; player.tasks.length > 0; player.tasks.shift()) try {
      const result = player.tasks[0]();
      if (result instanceof Promise) await result;
    } catch (error) {
      reportError(error);
    }
}

/* Keep values with this entry of the browser's history, so that they survive a reload. They are
 * then in `history.state`. Return false if the browser refuses, as some do after many changes. */
function keepInHistory(values, address) {
  try {
    history.replaceState({...history.state, ...values}, "", address);
    return true;
  } catch (error) {
    return false;
  }
}

/* ---- drawing ---- */

const actionButton = (action, attributes, ...children) =>
    make("button", {type: "button", "data-do": action, ...attributes}, ...children);

/* Give `parent` these children, but keep the nodes that it already has. Replacing them in each
 * frame would lose the keyboard's focus, and any click that spans two frames. */
function update(parent, ...children) {
  children.forEach((child, i) => {
    const old = parent.childNodes[i], node = child instanceof Node ? child : new Text(child);
    if (!old) return parent.append(node);
    if (old.nodeName !== node.nodeName || node instanceof Text) {
      if (!old.isEqualNode(node)) old.replaceWith(node);
    } else if (!old.isEqualNode(node)) {
      copyAttributes(node, old);
      update(old, ...node.childNodes);
    }
  });
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
}

function copyAttributes(from, to) {
  for (const name of to.getAttributeNames())
    if (!from.hasAttribute(name)) to.removeAttribute(name);
  for (const name of from.getAttributeNames())
    if (to.getAttribute(name) !== from.getAttribute(name))
      to.setAttribute(name, from.getAttribute(name));
}

/* All pages of a lesson share one layout, so that the peers and the cells stay in place. The ring
 * is left out if most pages are about the logs. */
function layoutOf(lesson) {
  const {frames, layouts} = player.story, {title} = lesson;
  if (!layouts.has(title)) {
    const states = frames.filter(frame => frame.lesson?.title === title).map(frame => frame.state);
    const pages = pagesOf(lesson);
    layouts.set(title, {
      isLesson: true,
      columns: Math.max(...states.map(state => state.peers[0].log.length)),
      onlyLogs: 2 * pages.filter(page => page.state.onlyLogs).length > pages.length
    });
  }
  return layouts.get(title);
}

function pictureOf({state, lesson, mark}, isNarrow, decoration) {
  const {columns, ...layout} = lesson ? layoutOf(lesson) : {};
  const headline = mark === "p" && lesson.headline;
  return drawPicture({...state, ...layout, headline, ...decoration}, columns, isNarrow);
}

/* Scroll long logs to what the text is about: an entry, a follower's indexes, or the votes. */
function revealInLogs() {
  const rows = byId("picture").querySelector(".rows");
  const subject = rows?.querySelector(".named, .probed, .pill.next, .pill.vote, .pill.rejection");
  if (!subject) return;

  const MARGIN = 8, inner = subject.getBoundingClientRect(), outer = rows.getBoundingClientRect();
  rows.scrollLeft += Math.max(0, inner.right + MARGIN - outer.right) +
      Math.min(0, inner.left - MARGIN - outer.left);
}

function drawStage() {
  const {frame, source, explanation} = player;
  if (!frame || byId("picture").hidden) return;

  const named = explanation?.steps[currentStep()]?.named,
        isNarrow = isPhone() || innerHeight <= 500;
  const logsWidth = () => isNarrow && byId("picture").querySelector(".rows")?.scrollWidth;
  const before = logsWidth();
  update(byId("picture"), ...pictureOf(frame, isNarrow, {named, ...source.decorate(frame, named)}));

  /* on a phone, long logs scroll, and their newest entries matter most */
  if (!frame.lesson && logsWidth() > before)
    byId("picture").querySelector(".rows").scrollLeft = logsWidth();
  if (isNarrow) revealInLogs();
}

/* In the picture, a lesson is a slide, and any other story has a large caption. */
function setLayout(isPicture) {
  document.body.classList.toggle("lesson", hasPages());
  document.body.classList.toggle("slide", isPicture && hasPages());
  document.body.classList.toggle("captioned", isPicture && !hasPages());
}

function present(frame) {
  const hasNewAxis = !player.axis || player.frame?.lesson?.title !== frame.lesson?.title;
  const [time, caption] = byId("caption").children;
  player.frame = frame;
  if (hasNewAxis) spanSlider(frame.lesson);

  drawStage();
  moveSlider();
  update(time, clock(frame.time));
  for (const part of [caption, byId("event")]) update(part, frame.caption);
  showLesson(frame);
  followChapters();
  followExplanation();
}

/* ---- the story ---- */

/* A story has the place of its `last` moment, and these lists, which are sorted by place:
 *     pages     the frames at which a page of a lesson appears
 *     frames    those frames that a lesson's layout must fit
 *     chapters  each with a time, a kind (a class in web_page.css) and a text; pages replace them
 *     marks     each with a kind; the controls can jump to them
 * It may bring its own `axis`. If it `hidesFuture`, only the newest chapters so far are listed. */
function setStory(story) {
  const {pages} = story;
  const chapters = pages.length === 0
      ? story.chapters
      : pages.map(
            ({place, time, lesson}) =>
                ({place, time, kind: "p", text: firstSentence(lesson), lesson}));

  player.story = {...story, chapters, first: pages[0]?.place ?? 0, layouts: new Map()};
  player.axis = null;
  for (const {lesson} of pages) lesson.choice ??= history.state?.predictions?.[keyOf(lesson)];
  byId("contents").textContent = pages.length > 0 ? "Pages" : "What happened";
}

const hasPages = () => player.story.pages.length > 0;
const marks = kinds =>
    player.story.marks.flatMap(({kind, place}) => kind && kinds.includes(kind) ? [place] : []);

function drawChapter({place, time, kind, text, lesson}, i, all) {
  const isCurrent = all[i] === player.story.chapter;
  const row = actionButton(
      "go", {"data-value": place, class: kind, "aria-current": isCurrent},
      make("time", {}, clock(time)), make("span", {}, text));

  /* a single lesson needs no heading */
  const hasHeading = lesson?.title !== all.at(i - 1).lesson?.title;
  return [...hasHeading ? [make("li", {class: "title"}, lesson.title)] : [], make("li", {}, row)];
}

function followChapters() {
  const {story, frame} = player, list = byId("chapters");
  const count = story.chapters.findLastIndex(({place}) => place <= frame.place) + 1;
  const key = `${count} ${document.body.className}`; /* a hidden list cannot scroll */
  if (key === story.listedKey) return;

  Object.assign(story, {listedKey: key, chapter: story.chapters[count - 1]});
  const rows =
      story.hidesFuture ? story.chapters.slice(0, count).slice(-CHAPTERS_SHOWN) : story.chapters;
  update(list, ...rows.flatMap(drawChapter));
  const item = list.querySelector("[aria-current=true]");
  if (item) list.scrollTop = item.offsetTop - list.clientHeight / 2;
}

/* ---- slider ---- */

/* Return an axis that has the places in `stops` at its whole numbers. Within `reach` of a stop, the
 * slider snaps to it. */
const axisThrough = (stops, reach = 1e-9) => ({
  max: stops.length - 1,
  positionOf(place) {
    const n = stops.findLastIndex(stop => stop <= place);
    return n < 0 ? 0 : n < this.max ? n + (place - stops[n]) / (stops[n + 1] - stops[n]) : n;
  },
  placeAt(position) {
    const n = Math.floor(position), nearest = Math.round(position);
    if (Math.abs(position - nearest) < reach) return stops[nearest];
    return Math.round(stops[n] + (position - n) * (stops[n + 1] - stops[n]));
  }
});
const PAGE_REACH = 0.2;

/* Make the slider span the current lesson, with equal distances between its pages, or else the
 * whole story. */
function spanSlider(lesson) {
  const {chapters, axis, last, hidesFuture} = player.story;
  const shown = chapters.filter(chapter => chapter.kind && chapter.lesson?.title === lesson?.title);
  player.axis = axis ??
      (lesson ? axisThrough(shown.map(page => page.place), PAGE_REACH) : axisThrough([0, last]));
  slider.max = player.axis.max;

  const drawTick = ({place, kind, text}, n) => {
    const style = `left:${100 * player.axis.positionOf(place) / (+slider.max || 1)}%`;
    if (lesson) return make("i", {class: kind, style}, n + 1);
    return make("i", {class: kind, style, title: text, "data-do": "go", "data-value": place});
  };
  byId("marks").replaceChildren(...shown.slice(hidesFuture ? -TICKS_SHOWN : 0).map(drawTick));
}

function moveSlider() {
  const {place, time, caption, lesson} = player.frame;
  const position = slider.value = player.axis.positionOf(place);
  slider.setAttribute("aria-valuetext", `${clock(time)}, ${caption}`);
  byId("track").style.setProperty("--done", position / (+slider.max || 1));
  if (lesson)
    [...byId("marks").children].forEach((mark, n) => mark.classList.toggle("done", n <= position));
}

/* ---- explanation ---- */

/* Open an explanation (web_state.c) whose steps have places, or close it with null. In the picture,
 * the current step is a large caption, and each step has a numbered button. */
function setExplanation(explanation) {
  const {title = "", steps = []} = explanation ?? {};
  const about = (step, n) => ({class: step.isCause ? "cause" : "", "data-step": n});
  const stepButton = (step, n, text) =>
      actionButton("explain-step", {...about(step, n), "data-value": n}, text);

  player.explanation = explanation;
  byId("explanation").hidden = byId("numbers").hidden = !explanation;
  byId("explanation")
      .replaceChildren(
          make("h2", {}, title),
          make(
              "ol", {}, ...steps.map((step, n) => make("li", {}, stepButton(step, n, step.text)))));
  byId("sentences")
      .replaceChildren(
          byId("event"), ...steps.map((step, n) => make("p", about(step, n), step.text)));
  byId("numbers").replaceChildren(
      make("h2", {}, title), ...steps.map((step, n) => stepButton(step, n, n + 1)));
}

/* Return the number of the step that explains the current frame, or -1. Several steps can share a
 * place. */
function currentStep() {
  const places = player.explanation?.steps.map(step => step.place) ?? [], {place} = player.frame;
  return places[player.chosenStep] === place ? player.chosenStep : places.indexOf(place);
}

function explainStep(number) {
  const step = player.explanation?.steps[number];
  if (!step) return;
  player.chosenStep = +number;
  return go(step.place, step);
}

/* Go to the next or the previous step, also from a moment between two steps. */
function turnStep(direction) {
  if (!player.explanation) return actions.explain?.();
  const {steps} = player.explanation, {place} = player.frame;
  const nearest = direction > 0 ? steps.findIndex(step => step.place > place)
                                : steps.findLastIndex(step => step.place < place);
  return explainStep(currentStep() < 0 ? nearest : currentStep() + direction);
}

function followExplanation() {
  if (!player.explanation) return;
  const list = byId("explanation").lastElementChild, number = currentStep();
  for (const part of document.querySelectorAll("[data-step]"))
    part.setAttribute("aria-current", +part.dataset.step === number);

  /* scroll by whole steps, so that the first visible one is complete */
  const items = [...list.querySelectorAll("button")], step = items[number];
  if (!step) return;
  const top = Math.min(
      step.offsetTop,
      Math.max(list.scrollTop, step.offsetTop + step.offsetHeight - list.clientHeight));
  list.scrollTop = items.find(other => other.offsetTop >= top - 1).offsetTop;
}

/* ---- controls ---- */

/* `shownMs` is the real time up to which the story has been played. */
function animate(nowMs, shownMs = nowMs) {
  const isMoving = !player.source.isHeld?.(), isBusy = player.tasks.length > 0;
  player.playing =
      requestAnimationFrame(nextMs => animate(nextMs, isMoving && isBusy ? shownMs : nowMs));
  if (isMoving && !isBusy)
    enqueue(() => player.source.advance(Math.min(nowMs - shownMs, FRAME_MAX_MS) * speed.value));
}

function play(isOn) {
  cancelAnimationFrame(player.playing);
  player.playing = isOn ? requestAnimationFrame(animate) : 0;
  document.body.classList.toggle("playing", isOn);
  button("play").setAttribute("aria-label", isOn ? "Pause" : "Play");
  byId("caption").setAttribute("aria-live", isOn ? "off" : "polite");
}

/* Stop playing, and show a place unless it is undefined or negative. */
function go(place, step) {
  play(false);
  if (place >= 0) return player.source.show(+place, step);
}

function togglePlay() {
  if (player.playing) return go(player.frame.place);
  play(true);
  return player.source.resume();
}

function stepBy(direction) {
  play(false);
  return player.source.step(direction);
}

const jump = kinds => go(marks(kinds).find(place => place > player.frame.place));
const jumpBack = kinds => go(marks(kinds).findLast(place => place < player.frame.place));
const changeSpeed = by => speed.selectedIndex =
    Math.max(0, Math.min(speed.selectedIndex + by, speed.length - 1));

/* Each gets the `data-value` of its element, and the element. A source may add its own. */
const actions = {
  go: place => go(place),
  play: togglePlay,
  back: () => stepBy(-1),
  step: () => stepBy(1),
  election: () => jump("e"),
  "election-back": () => jumpBack("e"),
  fault: () => jump("fx"),
  "fault-back": () => jumpBack("fx"),
  failure: () => go(marks("x")[0]),
  first: () => go(player.story.first),
  last: () => go(player.story.last),
  faster: () => changeSpeed(1),
  slower: () => changeSpeed(-1),
  "explain-step": explainStep,
  "explain-next": () => turnStep(1),
  "explain-back": () => turnStep(-1)
};
/* These also work without a frame. */
const pageActions = {
  "full-screen": () => void (
      document.fullscreenElement ? document.exitFullscreen()
                                 : document.documentElement.requestFullscreen())
};
const keys = {
  " ": "play",
  ArrowLeft: "back",
  ArrowRight: "step",
  ",": "back",
  ".": "step",
  "<": "election-back",
  ">": "election",
  "{": "fault-back",
  "}": "fault",
  "!": "failure",
  Home: "first",
  End: "last",
  "+": "faster",
  "-": "slower",
  f: "full-screen",
  v: "explain",
};
const explanationKeys = {
  ArrowDown: "explain-next",
  ArrowUp: "explain-back"
};
const lessonKeys = {
  ArrowLeft: "page-back",
  ArrowRight: "page",
  Backspace: "page-back",
  Enter: "page",
  PageUp: "page-back",
  PageDown: "page",
  a: "choose"
};

function perform(action, value, element) {
  enqueue(() => (pageActions[action] ?? (player.frame ? actions[action] : null))?.(value, element));
}

const press = element => perform(element.dataset.do, element.dataset.value, element);

function onClick({target, detail}) {
  const element = target.closest("[data-do]");
  if (!element) return;
  /* after a click, space and Enter must not press this button again */
  if (detail > 0) element.blur();
  press(element);
}

/* Return true if a key belongs to the field that has the focus. A list only needs the keys that
 * move through it. */
function isTyped({key, target}) {
  if (target.matches("select")) return key === " " || key.length > 1;
  return target.matches("input:not(#slider), textarea");
}

function onKey(event) {
  const {key, target} = event;
  if (!player.frame || isTyped(event) || event.ctrlKey || event.altKey || event.metaKey) return;
  if (target.matches("select")) target.blur(); /* or the key would also choose an option */

  /* Enter on the chosen prediction turns the page */
  const isPress = (key === " " || key === "Enter") && target.closest("button, summary, a") &&
      !(key === "Enter" && target.matches("#choices [aria-pressed=true]"));
  const hasExplanation = player.explanation || !byId("offer").hidden;
  const action = (hasPages()           ? lessonKeys
                      : hasExplanation ? explanationKeys
                                       : {})[key] ??
      keys[key];

  if (key === "Enter" && target.matches("[role=button]")) press(target);
  else if (action && !isPress) perform(action);
  else return;
  event.preventDefault();
}

let wantedPosition; /* dragging can ask for more moments than the source can show */
slider.oninput = () => {
  const position = wantedPosition = +slider.value;
  enqueue(() => player.frame && position === wantedPosition && go(player.axis.placeAt(position)));
};
slider.onpointerdown = () => play(false); /* pressing the handle causes no input event */
speed.onchange = () => speed.blur();      /* so that Space plays */
button("full-screen").hidden = !document.fullscreenEnabled;
addEventListener("click", onClick);
addEventListener("keydown", onKey);
addEventListener("resize", drawStage);
