"use strict";
/* Draws a frame's state (web_state.c) as a picture: a headline, the peers in a ring, and their logs. */
const RING = { width: 360, height: 250, x: 128, y: 100, peers: 9 }, BOX = { width: 96, height: 46 }, TIMER_STEPS = 20;
const VOTES = { y: "●", n: "×", "?": "○" }, COLUMNS_MAX = 12;

function make(tag, attributes, ...children) {
  const node = /^(svg|g|rect|path|text)$/.test(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

const roleClass = role => "role " + (role.match(/dead|disk|paused|stale|leader|candidate/)?.[0] ?? "");

function placeOf(id, count) {
  const angle = 2 * Math.PI * (id - 1) / count, lowest = -Math.cos(2 * Math.PI * Math.floor(count / 2) / count);
  const down = count > 1 ? (1 - Math.cos(angle)) / (1 + lowest) : 0.5;
  return [RING.width / 2 + RING.x * Math.sin(angle), RING.height / 2 + RING.y * (2 * down ** 0.75 - 1)];
}

/* Return a transform whose origin is a part of the way from one peer to another, and whose x axis points there. */
function along([x, y], [toX, toY], part) {
  const angle = Math.atan2(toY - y, toX - x) * 180 / Math.PI;
  return { angle, transform: `translate(${x + (toX - x) * part} ${y + (toY - y) * part}) rotate(${angle})` };
}

function drawPeer(peer, id, [x, y], count) {
  const left = -BOX.width / 2, top = -BOX.height / 2, name = `${id} ${peer.role}`;
  return make("g", { class: roleClass(peer.role), transform: `translate(${x} ${y}) scale(${count > 6 ? 0.75 : 1})` },
    make("rect", { x: left, y: top, ...BOX, rx: 8 }),
    make("text", { y: -6, class: "name", ...name.length > 10 && { textLength: BOX.width - 8, lengthAdjust: "spacingAndGlyphs" } }, name),
    make("text", { y: 9 }, `term ${peer.term}`),
    peer.votes ? make("text", { y: 20, class: "votes" }, peer.votes.replace(/./g, vote => VOTES[vote])) :
    make("rect", { class: "timer", x: left + 8, y: 16, height: 3, width: (BOX.width - 16) * (peer.timer ?? 0) / TIMER_STEPS }));
}

/* A link is faint unless it carries a message or is cut. Each direction shows only its newest message. */
function drawRing({ peers, messages }) {
  const place = id => placeOf(id, peers.length), lines = [], marks = [];
  const line = (from, to, style) => lines.push(make("path", { class: style, d: `M${place(from)}L${place(to)}` }));
  peers.forEach((peer, i) => peers.slice(0, i).forEach((other, j) => {
    const isDown = peer.cut.includes(j + 1) || other.cut.includes(i + 1) || [peer.role, other.role].includes("dead");
    if (!isDown) line(i + 1, j + 1, "idle");
  }));
  peers.forEach((peer, i) => peer.cut.forEach(to => {
    const isMutual = peers[to - 1].cut.includes(i + 1);
    const isAlone = !messages.some(message => message[0] === to && message[1] === i + 1);
    if (isMutual && to < i + 1) return;
    line(i + 1, to, "cut");
    marks.push(make("path", { class: "cross", d: "M-4-4l8 8m0-8l-8 8" + (isMutual ? "" : "M-17-4l6 4-6 4"),
      transform: along(place(i + 1), place(to), 0.5).transform + (isAlone ? "" : " translate(0 10)") }));
  }));
  for (const [from, to, label] of new Map(messages.map(message => [`${message[0]} ${message[1]}`, message])).values()) {
    const isShared = peers[to - 1].cut.includes(from) || messages.some(other => other[0] === to && other[1] === from);
    const { angle, transform } = along(place(from), place(to), isShared ? 0.58 : 0.5), half = 4 + 3.6 * label.length;
    const tip = Math.min(half / Math.abs(Math.cos(angle * Math.PI / 180)), 9 / Math.abs(Math.sin(angle * Math.PI / 180)));
    line(from, to, "link");
    marks.push(make("g", { class: "message", transform: transform + (isShared ? " translate(0 10)" : "") + (label.length > 6 ? " scale(0.8)" : "") },
      make("path", { d: `M${tip - 2} -7l13 7-13 7z` }),
      make("g", { transform: `rotate(${-angle})` },
        make("rect", { x: -half, y: -9, width: 2 * half, height: 18, rx: 9 }), make("text", { y: 4 }, label))));
  }
  return make("svg", { viewBox: `0 0 ${RING.width} ${RING.height}`, role: "img", "aria-label": "Peers and messages" },
    ...lines, ...peers.map((peer, i) => drawPeer(peer, i + 1, place(i + 1), peers.length)), ...marks);
}

function drawEntry(term, isCommitted) {
  if (!term) return make("span", { class: term === 0 ? "entry role" : "slot" }, term === 0 ? "≡" : "");
  return make("span", { class: `entry t${term % 8} ${isCommitted ? "committed" : ""}` }, isCommitted ? term : `[${term}]`);
}

/* Return the number of log columns that a state needs. */
const columnsOf = ({ peers }, hasMarks) =>
  Math.min(COLUMNS_MAX, Math.max(...peers.flatMap(peer => [peer.log.length, hasMarks && peer.marks ? peer.marks[1] + 1 : 0])));

/* Without a ring, the logs also show the roles. The leader's match_index and next_index go below a log. */
function drawLogs({ peers, first, onlyLogs }, hasRing, grid) {
  const count = Math.max(peers[0].log.length, onlyLogs ? grid.columns : Math.min(grid.columns, 6), 2), columns = [...Array(count).keys()];
  const hasMarks = onlyLogs && grid.hasMarks;
  const role = peer => !hasRing && peer.role !== "follower" ? make("small", {}, peer.role) : "";
  const row = (style, ...cells) => make("div", { class: style, style: `--count:${count}` }, ...cells);
  const head = row("", make("span", {}, "index"), ...columns.map(x => make("span", {}, String(first + x).slice(-3))));
  const mark = (peer, x) => peer.marks?.[1] === x ? make("span", { class: "next", title: "next_index" }, "^") :
    peer.marks?.[0] === x ? make("span", { class: "match", title: "match_index" }, "o") : make("span", {});
  const legend = make("p", {}, "Each cell shows an entry's term. ", drawEntry(1, true), " committed ", drawEntry(1, false), " possibly uncommitted");
  const style = `--rows:${peers.length * (hasMarks ? 1.75 : hasRing ? 1 : 1.15) + 2}`;
  const kind = hasRing ? (peers[0].log.length > 0 ? "" : "empty") : count > 6 ? "" : "few";
  return make("div", { class: `logs ${kind}`, style }, head, ...peers.flatMap((peer, i) => [
    row(peer.role === "dead" ? "log down" : "log",
      make("span", { class: roleClass(peer.role), title: peer.role }, `${i + 1} ${peer.label}`, role(peer)),
      ...columns.map(x => drawEntry(peer.log[x], x <= peer.commit))),
    ...hasMarks ? [row("marks", make("span", {}), ...columns.map(x => mark(peer, x)))] : []]), legend);
}

/* `grid` is the same on all pages of a lesson, so that the cells stay in place. */
function drawPicture(state, grid = { columns: 6 }) {
  const hasRing = !state.onlyLogs && state.peers.length <= RING.peers;
  const badges = make("span", { class: "badges" }, state.bug ? make("b", { class: "bug" }, `bug ${state.bug}`) : "",
    make("b", { class: state.verdict }, state.verdict + (state.violation ? `: ${state.violation}` : "")));
  return [make("p", { class: state.bug || state.violation ? "broken" : "" }, badges, make("span", {}, state.summary.slice(0, 2).join(" "))),
    ...hasRing ? [drawRing(state)] : [], drawLogs(state, hasRing, grid)];
}
