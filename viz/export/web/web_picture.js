"use strict";
/* Draws a frame's state (web_state.c) as a picture: a headline, the peers in a ring, and their
 * logs. The ring and the logs are SVG drawings with the same unit, so they grow with the window. */
const CARD = {
  width: 124,
  height: 62,
  lowHeight: 44 /* of a card with only two rows */
};
const PADDING = 9, TIMER_STEPS = 20, RING_PEERS_MAX = 9;
/* The cards' centers are at most `x` and `y` from the middle. A smaller `power` widens the corners,
 * and `card` scales the cards. `margin` is the room for the names of a partition's sides. A ring
 * that was fitted to its room has the `places` of its seats instead, and may have low cards. */
const shapeOf = (width, height, x, y, power, card = 1) =>
    ({width, height, x, y, power, card, margin: 26});
const RINGS = {
  plain: shapeOf(480, 380, 180, 156, 1),
  tall: shapeOf(430, 480, 143, 200, 0.5, 1.18),    /* next to the logs on a slide */
  wide: shapeOf(570, 430, 204, 175, 0.75, 1.28),   /* next to the logs of a run */
  flat: shapeOf(480, 286, 180, 111, 0.7),          /* leaves room for a text below it */
  crowded: shapeOf(570, 430, 222, 183, 0.6, 0.95), /* for more than five peers */
  /* A phone does not shrink these, so that their texts stay readable. */
  narrow: shapeOf(420, 340, 140, 138, 0.7),
  narrowFlat: {...shapeOf(420, 240, 140, 88, 0.7), margin: 14},
  narrowCrowded: shapeOf(420, 440, 140, 188, 0.5)
};
const COLUMNS_MAX = 12, LARGE_TERM_LETTERS = 10;

function make(tag, attributes, ...children) {
  const isShape = /^(svg|g|rect|circle|path|text|tspan)$/.test(tag);
  const node = isShape ? document.createElementNS("http://www.w3.org/2000/svg", tag)
                       : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

/* Return the letters of a text, each with its accents, and the room that they take. */
const WIDE_LETTER = /[\p{sc=Hani}\p{sc=Hang}\p{Emoji_Presentation}\u3000-\u30ff\uff01-\uff60]/u;
const lettersOf = text => text.match(/\P{M}\p{M}*/gu) ?? [];
const widthOf = text =>
    lettersOf(text).reduce((sum, one) => sum + (WIDE_LETTER.test(one) ? 2 : 1), 0);

/* Most words decide, because a text in Arabic or Hebrew may well begin with "Raft". */
function directionOf(text) {
  const words = text.match(/[\p{L}\p{M}]+/gu) ?? [];
  const isBackward = word =>
      /[\p{sc=Arab}\p{sc=Hebr}\p{sc=Syrc}\p{sc=Thaa}\p{sc=Nkoo}]/u.test(word);
  return 2 * words.filter(isBackward).length >= Math.max(words.length, 1) ? "rtl" : "ltr";
}

const at = (x, y, style, ...children) =>
    make("g", {class: style, transform: `translate(${x} ${y})`}, ...children);
const box = (width, height, rx) => make("rect", {x: -width / 2, y: -height / 2, width, height, rx});
const label = (x, y, style, ...text) => make("text", {x, y, class: style}, ...text);
const pill = (x, y, style, text) =>
    at(x, y, `pill ${style}`, box(14 + 8.2 * widthOf(text), 22, 11), label(0, 0, "", text));
const asItIs = (id, shape) => shape;
const drawing = (style, title, width, height, ...children) => make(
    "svg", {
      class: style,
      role: "group",
      "aria-label": title,
      viewBox: `0 0 ${width} ${height}`,
      style: `--width:${width};--height:${height}`
    },
    ...children);
/* `role` and `condition` are enums (web_state.c). `title` is the text that describes both. */
const roleClass = ({role, condition}) =>
    "role " + ({up: role, unknown: "follower"}[condition] ?? condition);

/* Format a time as the dashboard does, which omits microseconds without rounding. */
function clock(time) {
  const ms = Math.floor(Math.round(time * 1e6) / 1000);
  const digits = (number, count) => String(Math.floor(number)).padStart(count, "0");
  return `${digits(ms / 60000, 2)}:${digits(ms / 1000 % 60, 2)}.${digits(ms % 1000, 3)}`;
}

/* ---- areas ---- */

/* An area has a center, and reaches `dx` to each side, and `dy` up and down. */
const around = ([x, y], dx, dy, shift = 0) => ({x: x + shift, y, dx, dy});
const aroundPill = (place, text) => around(place, 8 + 4.1 * widthOf(text), 12);
const overlap = (a, b) => Math.abs(a.x - b.x) < a.dx + b.dx && Math.abs(a.y - b.y) < a.dy + b.dy;

/* Add the first free one of `areas` to those that are `taken`. Return it, or undefined. */
function claim(areas, taken) {
  const free = areas.find(area => !taken.some(other => overlap(area, other)));
  if (free) taken.push(free);
  return free;
}

/* ---- ring ---- */

const cardHeight = ring => ring.hasLowCards ? CARD.lowHeight : CARD.height;
const aroundCard = (place, ring) =>
    around(place, ring.card * CARD.width / 2, ring.card * cardHeight(ring) / 2);

function placeOf(id, count, ring) {
  if (ring.places) return ring.places[ring.seats.indexOf(id)];

  const angle = 2 * Math.PI * ring.seats.indexOf(id) / count,
        lowest = -Math.cos(2 * Math.PI * Math.floor(count / 2) / count);
  const down = count > 1 ? (1 - Math.cos(angle)) / (1 + lowest) : 0.5;
  const across = Math.sign(Math.sin(angle)) * Math.abs(Math.sin(angle)) ** ring.power;
  return [ring.width / 2 + ring.x * across, ring.height / 2 + ring.y * (2 * down ** 0.8 - 1)];
}

/* Draw one mark for each peer: a dot for a vote, a cross for a rejection, or else a circle. */
function drawVotes(votes, [x, y], width) {
  const distance = Math.min(12, width / votes.length);
  const drawVote = (vote, i) =>
      at(distance * i, 0, vote === "y" ? "yes" : "",
         vote === "n" ? make("path", {d: "M-3.5-3.5l7 7m0-7l-7 7"}) : make("circle", {r: 3.6}));
  return at(x, y, "votes", ...[...votes].map((vote, i) => vote === "-" ? "" : drawVote(vote, i)));
}

function drawTimer(steps, [x, y], width) {
  const bar = (style, width) => make("rect", {class: style, width, height: 4, rx: 2});
  return at(x, y, "timer", bar("gone", width), bar("", width * steps / TIMER_STEPS));
}

/* Draw a term on the color that its entries have in the logs. */
function drawTermChip({fields: [term], termColor}, [x, y], isLarge) {
  const width = 8 + (isLarge ? 10.4 : 7.4) * term.length;
  const style = `chip ${isLarge ? "large" : ""} ${termColor === null ? "" : `led t${termColor}`}`;
  return at(x + width / 2, y, style, box(width, 18, 5), label(0, 0, "term", term));
}

/* The term has its own row, so that the back row of a class can read it. */
function drawCardRows(peer, left) {
  const [term, ...others] = peer.fields, hasOthers = others.length > 0;
  const hasTimer = peer.timer !== undefined, isNoteLong = peer.votes || peer.note?.length > 12;
  const shapes = [];

  const isLarge = term.length <= LARGE_TERM_LETTERS;
  if (peer.termColor !== undefined) shapes.push(drawTermChip(peer, [left - 2, 1], isLarge));
  else shapes.push(label(left, 2, hasOthers || !isLarge ? "term start" : "term large start", term));
  if (hasOthers) shapes.push(label(-left, 2, "commit end", others.join(", ")));

  /* the last row moves up if a timer needs room below it */
  const rowY = hasTimer ? 16 : 20, timerY = peer.note || peer.chosen ? 24.5 : 18;
  if (peer.note) shapes.push(label(left, rowY, isNoteLong ? "start long" : "start", peer.note));
  if (peer.votes) shapes.push(drawVotes(peer.votes, [-12, rowY], 70));
  if (peer.chosen) shapes.push(label(left, rowY, "ballot start", peer.chosen));
  if (hasTimer) shapes.push(drawTimer(peer.timer, [left, timerY], -2 * left));
  return shapes;
}

/* On a low card, the term shares its row with the votes and the timer. */
function drawLowCardRow(peer, left) {
  const hasTimer = peer.timer !== undefined;
  const shapes = [drawTermChip(peer, [left - 2, 10], false)];

  if (peer.votes) shapes.push(drawVotes(peer.votes, [16, hasTimer ? 5 : 10], 47));
  if (hasTimer) shapes.push(drawTimer(peer.timer, [14, peer.votes ? 13 : 8], 39));
  return shapes;
}

function drawPeer(peer, id, [x, y], ring) {
  const left = PADDING - CARD.width / 2, height = cardHeight(ring);
  const titleY = ring.hasLowCards ? -11 : -18;

  return make(
      "g", {class: roleClass(peer), transform: `translate(${x} ${y}) scale(${ring.card})`},
      box(CARD.width, height, 10),
      at(left + 7, titleY, "number", make("circle", {r: 9}), label(0, 0, "name", id)),
      label(left + 21, titleY, peer.title.length > 10 ? "start long" : "start", peer.title),
      ...ring.hasLowCards ? drawLowCardRow(peer, left) : drawCardRows(peer, left),
      peer.fault ? pill(0, height / 2 + 6, "fault", peer.fault) : "");
}

/* Return the peers in clockwise order. They keep their places unless the sides of a partition would
 * overlap. */
function seatsOf(groups, count) {
  const isArc = group => group.filter(id => !group.includes(id % count + 1)).length === 1;
  return groups.every(isArc) ? [...Array(count).keys()].map(i => i + 1) : groups.flat();
}

/* Return the corners of the convex hull of some points (Andrew's monotone chain). */
function hullOf(points) {
  const isLeftTurn = ([ax, ay], [bx, by], [x, y]) => (bx - ax) * (y - ay) > (by - ay) * (x - ax);
  const half = sorted =>
      sorted
          .reduce(
              (hull, point) => {
                while (hull.length > 1 && !isLeftTurn(hull.at(-2), hull.at(-1), point)) hull.pop();
                return [...hull, point];
              },
              [])
          .slice(1);
  points.sort(([ax, ay], [bx, by]) => ax - bx || ay - by);
  return [...half(points), ...half(points.reverse())];
}

/* Return an area for the name of a side, whose cards are sorted from top to bottom. The name is on
 * the outside of the ring, or else in any free place next to one of its cards. */
function placeSideName(cards, ring, taken) {
  const HALF_WIDTH = 38, HALF_HEIGHT = 7;
  const isAbove = cards[0].y + cards.at(-1).y < ring.height - 1;
  const outside = isAbove ? -1 : 1, outermost = cards.at(isAbove ? 0 : -1);
  const over = ({x, y, dy}, direction) => [x, y + direction * (dy + ring.margin - 6)];
  const inside = ({x, y, dx}) => [x + Math.sign(ring.width / 2 - x) * (dx + HALF_WIDTH + 8), y];

  const places = [over(outermost, outside), over(outermost, -outside), ...cards.map(inside)];
  const areas = places.map(place => around(place, HALF_WIDTH, HALF_HEIGHT));
  return claim(areas, taken) ?? areas[0];
}

/* Return the tinted `region` around one side of a partition, and its `name`. */
function drawSide(group, peers, ring, taken) {
  const {side} = peers[group[0] - 1], INSET = 8;
  const cards =
      group.map(id => aroundCard(placeOf(id, peers.length, ring), ring)).sort((a, b) => a.y - b.y);
  const dx = cards[0].dx - INSET, dy = cards[0].dy - INSET;
  const corners = cards.flatMap(
      ({x, y}) => [[x - dx, y - dy], [x + dx, y - dy], [x - dx, y + dy], [x + dx, y + dy]]);

  const d = `M${hullOf(corners).join("L")}z`, {x, y} = placeSideName(cards, ring, taken);
  return {
    region:
        make("g", {class: `region ${side}`}, make("path", {class: "gap", d}), make("path", {d})),
    name: at(x, y, `side ${side}`, label(0, 0, "", side))
  };
}

/* Return a function that gives the points of a parabola, for parts from 0 to 1. Its middle is
 * `bend` to the right of the straight way. */
function curveOf([x, y], [toX, toY], bend) {
  const dx = toX - x, dy = toY - y, length = Math.hypot(dx, dy);
  return part => {
    const aside = 4 * part * (1 - part) * bend / length;
    return [x + part * dx - aside * dy, y + part * dy + aside * dx];
  };
}

const LINK_STEPS = 24;
const LINK_PARTS = [...Array(LINK_STEPS + 1).keys()].map(i => i / LINK_STEPS);

/* Return the straightest curve between the centers of two cards that leaves room for a message
 * beside all other cards. It bends toward the middle of the ring. */
function routeOf(from, to, count, ring) {
  const CLEARANCE = 8, BEND_STEP = 6, BEND_MAX = 120;
  const start = placeOf(from, count, ring), end = placeOf(to, count, ring);
  const cards = ring.seats.filter(id => id !== from && id !== to)
                    .map(id => aroundCard(placeOf(id, count, ring), ring));
  const isFree = point => !cards.some(card => overlap(around(point, CLEARANCE, CLEARANCE), card));

  const seatsAhead = (ring.seats.indexOf(to) - ring.seats.indexOf(from) + count) % count;
  const inward = 2 * seatsAhead <= count ? 1 : -1;
  for (let bend = 0; bend <= BEND_MAX; bend += BEND_STEP) {
    const curve = curveOf(start, end, inward * bend);
    if (LINK_PARTS.every(part => isFree(curve(part)))) return curve;
  }
  return curveOf(start, end, 0);
}

/* Return the part of a curve at which it is `gap` away from the card on which it begins. */
function partLeavingCard(curve, ring, gap) {
  const card = aroundCard(curve(0), ring);
  let inside = 0, outside = 0.5;
  while (outside - inside > 0.001) {
    const middle = (inside + outside) / 2;
    if (overlap(around(curve(middle), gap, gap), card)) inside = middle;
    else outside = middle;
  }
  return outside;
}

/* Return the visible part of a link: its `point` at a part from 0 to 1, a `shape` that points along
 * it, and its `line` up to a part. `shift` moves it sideways, away from the opposite direction. */
function linkOf(from, to, count, ring, shift) {
  const route = routeOf(from, to, count, ring), gap = 5 + shift / 2;
  const first = partLeavingCard(route, ring, gap);
  const last = 1 - partLeavingCard(part => route(1 - part), ring, gap);
  const onRoute = part => route(first + part * (last - first));

  const angle = part => {
    const [x, y] = onRoute(part), [nextX, nextY] = onRoute(part + 0.01);
    return Math.atan2(nextY - y, nextX - x);
  };
  const point = part => {
    const [x, y] = onRoute(part);
    return [x - shift * Math.sin(angle(part)), y + shift * Math.cos(angle(part))];
  };

  const shape = (part, style, d) => make("path", {
    class: style,
    d,
    transform: `translate(${point(part)}) rotate(${angle(part) * 180 / Math.PI})`
  });
  const line = (style, end = 1) => {
    const points = LINK_PARTS.map(part => point(part * end));
    return make("path", {class: style, fill: "none", d: `M${points.join("L")}`});
  };
  return {point, shape, line};
}

/* Return the labels of the arrows. A label is on its arrow or next to it, and covers no card, no
 * arrowhead and no other arrow. If it has no such place, it is left out if it only repeats a label
 * of the same sender. Labels never overlap each other or a `reserved` area. */
function drawLabels(arrows, cards, reserved) {
  const labels = [], PARTS = [0.45, 0.55, 0.35, 0.65, 0.25, 0.75, 0.15, 0.85];
  const dotsOf = ({link}) => [...Array(21).keys()].map(i => around(link.point(i / 20), 2, 2));
  const place = (arrow, obstacles) => {
    const half = 8 + 4.1 * widthOf(arrow.text), taken = [...labels, ...reserved, ...obstacles];
    const spot =
        [0, half - 8, 8 - half]
            .flatMap(shift => PARTS.map(part => around(arrow.link.point(part), half, 12, shift)))
            .find(spot => !taken.some(other => overlap(spot, other)));
    if (spot) labels.push({...arrow, ...spot});
  };
  for (const arrow of arrows)
    place(arrow, [
      ...cards, around(arrow.link.point(1), 8, 8),
      ...arrows.filter(other => other !== arrow).flatMap(dotsOf)
    ]);
  for (const obstacles of [cards, []])
    for (const arrow of arrows)
      if (!labels.some(other => other.from === arrow.from && other.text === arrow.text))
        place(arrow, obstacles);
  return labels.map(({x, y, style, text}) => pill(x, y, style, text));
}

/* Return parts of a way, from 0 to 1: first `wanted`, then those within `reach`, nearest first. */
function partsNear(wanted, reach) {
  const STEPS = 50, distance = part => Math.abs(part - wanted);
  const parts = [...Array(STEPS + 1).keys()].map(i => i / STEPS);
  const near = parts.filter(part => distance(part) <= reach);
  return [wanted, ...near.sort((a, b) => distance(a) - distance(b))];
}

/* Return the places for the label of a client's trip, the best one first: on the wire as far as the
 * trip has come, elsewhere on the wire, or next to it. */
function placesOfTrip({peer, progress, isAnswer}, [x, y], [toX, toY]) {
  if (!peer || (isAnswer && progress >= 1)) return [[x, y + 28], [x, y - 28]];

  const parts = partsNear(0.2 + 0.4 * (isAnswer ? 1 - progress : progress), 0.4);
  return [0, 28, -28].flatMap(
      shift => parts.map(part => [x + part * (toX - x), y + part * (toY - y) + shift]));
}

/* Break a text into rows of `room` columns. A very long one loses its middle, because the answer is
 * at the end. */
function rowsOf(text, room) {
  const ROWS_MAX = 3, rows = [""];
  for (const letter of lettersOf(text)) {
    if (widthOf(rows.at(-1) + letter) > room) rows.push("");
    rows[rows.length - 1] += letter;
  }
  return rows.length > ROWS_MAX ? [`${rows[0]}…`, ...rows.slice(1 - ROWS_MAX)] : rows;
}

/* Draw the label of a trip at the first free one of `places`, and within the ring's width. */
function drawTrip({text, isWrong}, places, ring, taken) {
  const letter = /[\p{sc=Cyrl}\p{sc=Grek}]/u.test(text) ? 10.2 : 8.2; /* these scripts are wider */
  const ROW = 18, rows = rowsOf(text, Math.floor((ring.width - 30) / letter));
  const dx = 8 + letter / 2 * widthOf(rows[0]), dy = 3 + ROW * rows.length / 2;
  const inside = ([x, y]) => [Math.min(Math.max(x, dx), ring.width - dx), y + dy - 12];
  const areas = places.map(place => around(inside(place), dx, dy));

  const {x, y} = claim(areas, taken) ?? areas[0];
  return at(
      x, y, isWrong ? "pill trip rejection" : "pill trip", box(2 * dx - 2, 2 * dy - 2, 11),
      ...rows.map((row, i) => label(0, ROW * (i - (rows.length - 1) / 2), "", row)));
}

/* Draw the client in the middle of the ring, with a wire to each peer that it has asked. An answer
 * that has arrived stands below the client. */
function drawClient(trips, ring, taken) {
  if (trips.length === 0) return {wires: [], labels: []};

  const belowCenter = ring.seats.length > 1 ? Math.min(36, ring.height / 12) : 90;
  const home = [ring.width / 2, ring.height / 2 + belowCenter];
  const wires = [], labels = [at(...home, "client", box(70, 28, 7), label(0, 0, "name", "client"))];
  taken.push(around(home, 35, 14));

  for (const trip of trips) {
    const end = trip.peer ? placeOf(trip.peer, ring.seats.length, ring) : home;
    wires.push(make("path", {class: "wire", d: `M${home}L${end}`}));
    labels.push(drawTrip(trip, placesOfTrip(trip, home, end), ring, taken));
  }
  return {wires, labels};
}

/* A link is faint unless it carries a message, is cut or is faulty. Each direction shows only its
 * newest message. If a step of an explanation is about a message, only that message is shown. A
 * partition has regions instead of cut links. */
function drawRing({peers, messages, named, groups, client, asTarget, drawTargets}, shape) {
  const count = peers.length, lines = [], crosses = [], arrows = [],
        ring = {...shape, seats: seatsOf(groups, count)};
  const newest = new Map((named?.message ? [named.message] : messages)
                             .map(message => [`${message.from} ${message.to}`, message]));
  const isCut = (from, to) => peers[from - 1].cut.includes(to),
        isUsed = (from, to) => isCut(from, to) || newest.has(`${from} ${to}`);
  const isFaulty = (from, to) => peers[from - 1].faulty?.includes(to);
  for (let from = 1; from <= count; from++)
    for (let to = 1; to <= count; to++) {
      if (from === to) continue;
      const isMutual = isCut(from, to) && isCut(to, from), isShared = isUsed(to, from) && !isMutual;
      const link = linkOf(from, to, count, ring, isShared && isUsed(from, to) ? 12 : 0),
            {text, kind, isHeld} = newest.get(`${from} ${to}`) ?? {};
      if (!text && isCut(from, to) && groups.length === 0 && !(isMutual && to < from)) {
        lines.push(link.line("cut"), isMutual ? "" : link.shape(1, "cross", "M-8-5l8 5-8 5"));
        crosses.push(link.shape(0.5, "cross", "M-5-5l10 10m0-10l-10 10"));
      } else if (text) {
        const style = ["message", kind, isHeld && "held"].filter(Boolean).join(" ");
        lines.push(
            make("g", {class: style}, link.line("link"), link.shape(1, "", "M3 0l-13 6.5v-13z")));
        arrows.push({from, link, style, text});
      } else if (
          from < to && !isCut(from, to) && !isUsed(to, from) &&
          ![from, to].some(id => peers[id - 1].condition === "dead"))
        lines.unshift(link.line(isFaulty(from, to) || isFaulty(to, from) ? "idle faulty" : "idle"));
    }

  const places = peers.map((_, i) => placeOf(i + 1, count, ring));
  const cards = places.map(place => aroundCard(place, ring)), taken = [...cards];
  const sides = [...groups]
                    .sort((a, b) => b.length - a.length)
                    .map(group => drawSide(group, peers, ring, taken));
  const {wires, labels} = drawClient(client ?? [], ring, taken);
  const arrowLabels = drawLabels(arrows, cards, taken.slice(count));

  const drawCard = (peer, i) => asTarget(i + 1, drawPeer(peer, i + 1, places[i], ring));
  const outlines = cards.filter((_, i) => named?.peers.includes(i + 1))
                       .map(({x, y, dx, dy}) => at(x, y, "named", box(2 * dx + 9, 2 * dy + 9, 16)));
  const regions = sides.map(side => side.region), names = sides.map(side => side.name);

  /* each layer is a group, so that a card keeps its node, and the focus, if the others change */
  const layers = [
    [...regions, ...lines, ...crosses, ...wires, ...names], drawTargets?.(ring, taken) ?? [],
    peers.map(drawCard), [...outlines, ...arrowLabels, ...labels]
  ];
  return drawing(
      "ring", "Peers and messages", ring.width, ring.height + 2 * ring.margin,
      ...layers.map(shapes => at(0, ring.margin, "", ...shapes)));
}

/* ---- logs ---- */

/* Return the width of a peer's name, and the distances between columns and rows. */
function logSizes({peers, repair, onlyLogs, isTall, isFlat, isLesson, fit}, count, isNarrow) {
  if (fit) return fit.logs;
  if (peers.length > RING_PEERS_MAX && !isNarrow) return {name: 250, column: 660 / count, row: 31};
  if (repair && !isNarrow) return {name: 78, column: 52, row: 42};
  if (repair) return {name: 46, column: peers.some(peer => peer.ballot) ? 27 : 30, row: 38};
  if (onlyLogs)
    return isNarrow ? {name: 236, column: 62, row: 62} : {name: 250, column: 104, row: 62};
  if (isNarrow) {
    const row = !peers[0].commands ? 31 : isLesson || isFlat ? 36 : 42;
    return {name: 46, column: Math.max(46, 370 / count), row};
  }
  if (isTall && count <= 6)
    return {
      name: 46,
      column: Math.min(64, (peers[0].commands ? 318 : 270) / count),
      row: 60,
      isLarge: isLesson
    };
  if (peers[0].commands) return {name: 46, column: count > 6 ? 44 : 56, row: 54};
  return {name: 46, column: count > 6 ? 34 : 48, row: 46};
}

/* Name the command that an entry has overwritten, in a label on the lower edge of its cell. */
function drawOverwritten(size, {term, command, wasCommitted}) {
  const text = `was ${command?.long ?? "term " + term}${wasCommitted ? "!" : ""}`,
        scale = size.isNarrow ? 1 : Math.min(0.8, (size.column - 2) / (14 + 8 * widthOf(text)));
  return make(
      "g", {transform: `translate(0 ${Math.max(17, size.row / 2 - 7)}) scale(${scale})`},
      pill(0, 0, wasCommitted ? "was harmful" : "was", text));
}

/* Shorten "color=red" to "red" if necessary, as the dashboard does. Values usually differ at their
 * end, so keep that, unless the recording has only the start. */
function fitCommand({long, short, isCut}, room) {
  const text = widthOf(long) <= room ? long : short, kept = lettersOf(text);
  if (widthOf(text) <= room) return text;

  const dots = WIDE_LETTER.test(text) ? 2 : 1; /* wide letters leave no slack in a cell */
  while (kept.length > 0 && dots + widthOf(kept.join("")) > room) kept.splice(isCut ? -1 : 0, 1);
  return isCut ? `${kept.join("")}…` : `…${kept.join("")}`;
}

/* Return the color of a term. After the end of `colors`, its last six colors repeat. */
const colorOf = (colors, term) =>
    colors[term] ?? colors[colors.length - 6 + (term - colors.length) % 6];

/* A bare term would look like an index, so only Figure 7 has bare terms, as in the paper. */
const termName = (size, term) => (size.isBare ? "" : size.column < 100 ? "t" : "term ") + term;

/* In a low row, the command stands beside the term. */
function drawEntryLine(term, command, width) {
  const CHARACTER_WIDTH = 7.4, room = Math.floor((width - 6) / CHARACTER_WIDTH) - term.length - 1;
  const words = make("tspan", {"font-weight": 400}, fitCommand(command, Math.max(room, 2)));
  return make("text", {"font-size": 12}, `${term} `, words);
}

function drawEntry(x, size, term, isCommitted, was, command) {
  const shape = box(size.column - (size.column < 40 ? 3 : 6), size.row - 7, 6);
  if (!term)
    return at(
        x, 0, term === 0 ? "entry snapshot" : "slot", shape,
        term === 0 ? label(0, 0, "", "≡") : "");
  const name = termName(size, term), text = isCommitted ? name : `[${name}]`;
  const style = `entry t${colorOf(size.colors, term)} ${isCommitted ? "committed" : ""}`;
  if (command && size.hasOneLine)
    return at(x, 0, style, shape, drawEntryLine(text, command, size.column));

  const room = Math.min((command ? 0.36 : 0.45) * size.row, 1.45 * size.column / (name.length + 2));
  const font = Math.max(room, size.isNarrow ? 14 : 0);
  const isSmall = size.column < 60 || size.row < 50,
        top = (command ? (isSmall ? -0.18 * size.row : -9) : 0) - (was ? 7 : 0);
  const isLarge =
      size.isLarge && !/\d{3}/.test(command?.long); /* digits are wider than most letters */
  return at(
      x, 0, style, shape, make("text", {y: top, "font-size": font}, text),
      command ? label(
                    0,
                    was ? 4
                        : isSmall ? 0.2 * size.row
                                  : 13,
                    isSmall       ? "command small"
                        : isLarge ? "command large"
                                  : "command",
                    fitCommand(
                        command,
                        Math.floor(
                            size.column /
                            (isSmall       ? 8
                                 : isLarge ? 12
                                           : 9))))
              : "",
      was ? drawOverwritten(size, was) : "");
}

/* Draw the entries that a peer has deleted below its log. */
const drawDeleted = (deleted, xOf, size) => at(
    0, size.row - 4, "deleted", label(xOf(deleted[0].column - 0.5) - 4, 0, "note end", "deleted"),
    ...deleted.map(
        ({column, term, command, wasCommitted}) =>
            at(0, 0, wasCommitted ? "harmful" : "",
               drawEntry(xOf(column) - 1, size, term, wasCommitted, null, command))));

/* Return the peers below whose rows a partition runs: all links across that line are cut. */
const wallsOf = peers => [...peers.keys()].filter(
    id => id > 0 &&
        peers.every(
            ({cut}, from) =>
                peers.every((_, to) => from < id === to < id || cut.includes(to + 1))));

/* Without a ring, the names of the peers also show their roles, terms and votes. */
function drawName(peer, id, size, peers) {
  const width = size.name - 10, left = 12 - width / 2, shape = box(width, size.row - 7, 9);
  const namesCut = peer.condition !== "dead" && wallsOf(peers).length === 0;
  const vote = size.row > 50 && [peer.vote, namesCut && peer.cutOff].filter(Boolean).join(" · ");
  if (size.name < 100)
    return at(
        width / 2, 0, roleClass(peer), shape,
        label(0, 0, "name", size.name > 50 ? `${id} ${peer.label}` : id + peer.label.slice(1, 2)));

  /* a phone has larger text, so a long title leaves room only for the number */
  const isCrowded = size.isNarrow && peer.title.length > 10;
  return at(
      width / 2, 0, roleClass(peer), shape,
      label(left, vote ? -10 : 0, "name start", isCrowded ? id : `peer ${id}`),
      label(
          left + (id > 9 ? 10 : 0) + (isCrowded ? 18 : 60), vote ? -10 : 0,
          peer.title.length > 10 ? "start long" : "start", peer.title),
      label(-left, vote ? -10 : 0, "term end", peer.fields[0]),
      vote ? label(left, 12, 7.5 * vote.length > width - 24 ? "start long" : "start", vote) : "");
}

/* Draw the leader's match_index and next_index below the log of the watched follower. */
function drawMarks({match, next}, xOf, size) {
  const mark = (column, style, sign) => column >= 0 && column < COLUMNS_MAX
      ? at(xOf(column), size.row / 2 + 11, `pill ${style}`, box(size.column - 4, 22, 6), sign,
           label(0, 22, "note", style))
      : "";
  return [mark(match, "match", make("circle", {r: 4.5})), mark(next, "next", label(0, 0, "", "^"))];
}

/* Label every column if there is room, or else only every second or fifth index. */
function drawIndexes(first, columns, xOf, size, y) {
  const DIGIT_WIDTH = 8.5, width = DIGIT_WIDTH * (String(first + columns.at(-1)).length + 1);
  const step = [1, 2].find(step => step * size.column >= width) ?? 5;
  return columns.filter(x => (first + x) % step === 0)
      .map(x => label(xOf(x), y, "note index", first + x));
}

/* Mark the leader's matchIndex and nextIndex for a follower, on the lower edge of its log. */
function drawProgress({matchIndex, nextIndex}, first, xOf, size) {
  const mark = (index, shape) =>
      index >= first ? at(xOf(index - first) - 1, size.row / 2 - 2, "progress", shape) : "";
  return at(
      0, 0, "", mark(matchIndex, make("circle", {r: 6})),
      mark(nextIndex, make("path", {d: "M0-9l9 15h-18z"})));
}

const drawBallot = (x, {ballot}) =>
    ballot ? pill(x, 0, ballot === "yes" ? "vote" : "rejection", ballot) : "";

const countColumns = ({peers, showsProgress}, minimum) => Math.max(
    peers[0].log.length + (showsProgress ? 1 : 0), minimum, 3,
    ...peers.flatMap(peer => peer.deleted ?? []).map(entry => entry.column + 1));

function drawLogs(state, minimum, isNarrow, asTarget = asItIs) {
  const {peers, first, repair, named} = state, count = countColumns(state, minimum),
                               columns = [...Array(count).keys()];
  const size = {
    ...logSizes(state, count, isNarrow),
    isNarrow,
    colors: state.colors,
    isBare: Boolean(repair)
  },
        xOf = x => size.name + (x + 0.5) * size.column, HEAD = isNarrow ? 24 : 44, MARKS = 42;
  const walls = state.onlyLogs && !repair ? wallsOf(peers) : [], WALL = 24;
  const yOf = id => HEAD + (id - 0.5) * size.row + (id > repair?.peer ? MARKS : 0) +
      WALL * walls.filter(wall => wall < id).length +
      size.row * peers.filter((peer, i) => peer.deleted && i + 1 < id).length;
  const probed = repair?.probed >= 0
      ? [repair.peer, repair.lines.at(-1).from].map(
            id => at(xOf(repair.probed), yOf(id), "probed", box(size.column, size.row - 1, 8)))
      : [];
  const outlines = peers.flatMap(
      (peer, i) => named?.peers.includes(i + 1) && peer.log[named.index - first]
          ? at(xOf(named.index - first), yOf(i + 1), "named", box(size.column, size.row - 1, 8))
          : []);
  const hasBallots = repair && peers.some(peer => peer.ballot), right = xOf(count - 0.5) + 2;
  return drawing(
      "logs", "Logs", right + (hasBallots ? 44 : 0),
      yOf(peers.length + 0.5) + (state.showsProgress ? 5 : 0),
      label(
          size.name < 100 ? size.name / 2 - 4 : 13, HEAD - 15,
          size.name < 100 ? "note" : "note start", "peer"),
      isNarrow ? "" : label(xOf(-0.5) + 3, 10, "note start", "index"),
      ...drawIndexes(first, columns, xOf, size, HEAD - 15),
      ...peers.map(
          (peer, i) =>
              at(1, yOf(i + 1), peer.condition === "dead" ? "log down" : "log",
                 asTarget(i + 1, drawName(peer, i + 1, size, peers)),
                 ...columns.map(
                     x => peer.endsAt >= 0 ? ""
                                           : drawEntry(
                                                 xOf(x) - 1, size, peer.log[x], x <= peer.commit,
                                                 !repair && peer.was?.[x], peer.commands?.[x])),
                 hasBallots ? drawBallot(right + 22, peer) : "",
                 peer.deleted ? drawDeleted(peer.deleted, xOf, size) : "",
                 peer.endsAt >= 0
                     ? label(
                           size.name + 10, 0, "note start",
                           peer.endsAt ? `← log ends at index ${peer.endsAt}` : "log is empty")
                     : "")),
      ...walls.map(
          id => at(
              0, yOf(id) + (size.row + WALL) / 2, "wall", make("path", {d: `M0 0H${right}`}),
              pill(size.name / 2, 0, "", "partition"),
              state.groups.length === 2 && walls.length === 1
                  ? pill((size.name + right) / 2, 0, "", `↑ ${peers[0].side} ↓ ${peers[id].side}`)
                  : "")),
      ...probed, ...outlines,
      ...state.showsProgress
          ? peers.map((peer, i) => at(1, yOf(i + 1), "", drawProgress(peer, first, xOf, size)))
          : [],
      repair ? at(0, yOf(repair.peer), "marks", ...drawMarks(repair, xOf, size)) : "");
}

/* ---- picture ---- */

/* The newest messages between the leader and the watched follower. */
const drawDialog = lines => make(
    "p", {class: "dialog"},
    ...lines.map(
        ({from, to, text, isRejection}) => make(
            "span", {class: isRejection ? "message rejection" : "message"},
            make("b", {}, `${from} → ${to}`), ` ${text}`)));

const drawLegend = ({commands}, name, hasFaultyLink) => make(
    "p", {class: "legend"},
    make(
        "span", {class: "intro"},
        `Each cell shows its entry's term${commands ? " and command" : ""}:`),
    " ", make("span", {}, make("i", {class: "t0 committed"}, name), " committed"), " ",
    make("span", {}, make("i", {class: "t0"}, `[${name}]`), " not known to be committed"),
    ...hasFaultyLink
        ? [" ", make("span", {}, make("b", {class: "dashes"}, "– – –"), " link with faults")]
        : []);

function ringOf({peers, isTall, isFlat, isLesson, hidesLogs, fit}, isNarrow) {
  if (fit) return fit.ring;
  if (peers.length > 5) return isNarrow ? RINGS.narrowCrowded : RINGS.crowded;

  const sharesHeight = isFlat || (isLesson && !hidesLogs) || innerHeight <= 500;
  if (isNarrow) return sharesHeight ? RINGS.narrowFlat : RINGS.narrow;
  if (!isTall) return isLesson ? RINGS.plain : RINGS.flat;
  return isLesson && !hidesLogs ? RINGS.tall : RINGS.wide;
}

function figureAttributes({peers, fit}) {
  if (!fit) return {class: peers.length > RING_PEERS_MAX ? "figure tall" : "figure"};
  return {class: `figure fitted ${fit.isStacked ? "stacked" : ""}`, style: `--scale:${fit.scale}`};
}

/* `state.named` has the peers, the index and the message that a step of an explanation names.
 * A lesson page has its own `state.headline`. All other frames have a summary of the cluster
 * instead. In a lesson, `columns` is the same on all pages, so that the cells stay in place.
 * In the playground, `state.asTarget` makes a peer's shape clickable, and `state.drawTargets`
 * returns shapes to put below the cards. Free play brings its sizes in `state.fit` (fit.js). */
function drawPicture(state, columns, isNarrow) {
  const hasRing = !state.onlyLogs && state.peers.length <= RING_PEERS_MAX;
  const minimum = hasRing ? Math.min(isNarrow ? 6 : columns ?? 6, 6) : columns ?? 6;
  const {asTarget = asItIs} = state, ring = ringOf(state, isNarrow);
  const logs = () => state.fit ? drawLogs(state, state.fit.columns, state.fit.hasLowRows)
                               : drawLogs(state, minimum, isNarrow, hasRing ? asItIs : asTarget);
  const badges = make(
      "span", {class: "badges"}, state.bug ? make("b", {class: "bug"}, `bug ${state.bug}`) : "",
      state.label ? make("b", {class: "safe"}, state.label) : "",
      state.banner ? make("b", {class: "failed"}, state.banner)
                   : make(
                         "b", {class: state.verdict},
                         [state.verdict, state.violation].filter(Boolean).join(": ")));
  const sentences =
      (state.headline ? [state.headline] : state.summary.slice(0, 2))
          .flatMap(
              (sentence, i) =>
                  [i ? " " : "", make("span", {}, sentence.replace(/(?<=\d) (?=\d)/g, "\u00a0"))]);
  return [
    make(
        "div", {class: state.headline ? "headline" : "headline summary"},
        make("p", {dir: directionOf(state.headline || "")}, ...sentences), badges),
    make(
        "div", figureAttributes(state), hasRing ? drawRing({...state, asTarget}, ring) : "",
        state.hidesLogs && hasRing ? "" : make("div", {class: "rows"}, logs())),
    state.repair ? drawDialog(state.repair.lines) : "",
    state.hidesLogs
        ? ""
        : drawLegend(
              state.peers[0],
              state.repair ? "1"
                           : termName(logSizes(state, countColumns(state, minimum), isNarrow), 1),
              hasRing && state.peers.some(peer => peer.faulty))
  ];
}
