/* Adds to the player's picture what only the playground has: moving messages, and targets for
 * clicks. All text becomes text nodes, so none can inject HTML. */
const target = (action, value, name, ...children) => make(
    "g", {
      class: "target",
      role: "button",
      tabindex: 0,
      "aria-label": name,
      "data-do": action,
      "data-value": value
    },
    ...children);
const isLinkCut = ({peers}, a, b) => peers[a - 1].cut.includes(b) || peers[b - 1].cut.includes(a);

/* drawRing() leaves out the cut links of a partition, and the intact links of a dead peer. */
function isLinkDrawn(state, a, b) {
  if (isLinkCut(state, a, b)) return state.groups.length === 0;
  return [a, b].every(id => state.peers[id - 1].condition !== "dead");
}

function drawLinkTargets(state, ring) {
  const targets = [], count = state.peers.length;
  for (let a = 1; a <= count; a++)
    for (let b = a + 1; b <= count; b++) {
      if (!isLinkDrawn(state, a, b)) continue;

      const link = linkOf(a, b, count, ring, 0), verb = isLinkCut(state, a, b) ? "heal" : "cut";
      targets.push(target(
          "link", `${a} ${b}`, `${verb} the link between ${a} and ${b}`, link.line("reach"),
          pill(...link.point(0.5), "offer", verb)));
    }
  return targets;
}

/* Return the `shape` of a moving message, and its center. A label keeps clear of the cards and of
 * other labels. If it has no room near its message, the message is a dot. */
function placeMessage({text, progress, isRoutine, isLost}, link, taken, isCrowded) {
  const [x, y] = link.point(progress), dot = r => make("circle", {class: "dot", r});
  if (isLost) return {x, y, shape: make("path", {class: "cross", d: "M-6-6l12 12m0-12l-12 12"})};
  if (isRoutine) return {x, y, shape: dot(5)};
  if (isCrowded) return {x, y, shape: dot(8)};

  const areas = partsNear(progress, 0.5).map(part => aroundPill(link.point(part), text));
  const area = claim(areas, taken);
  return area ? {...area, shape: pill(0, 0, "", text), hasLabel: true} : {x, y, shape: dot(8)};
}

/* Requests are filled, replies are hollow, and a lost message is a cross. The `trail` ends where
 * the message really is. */
function drawFlight(flight, ring, taken, isCrowded) {
  const {from, to, kind, fields, drop, progress, isReply} = flight;
  const link = linkOf(from, to, ring.seats.length, ring, 0);
  const {x, y, shape, hasLabel} = placeMessage(flight, link, taken, isCrowded);
  const style = `message ${kind} ${isReply ? "reply" : "request"}`;

  const message = target(
      "message", JSON.stringify({from, to, fields, drop}), `From peer ${from} to peer ${to}`,
      at(x, y, style, make("circle", {class: "reach", r: 15}), shape));
  return {trail: link.line(`trail ${style}`, progress), message, hasLabel};
}

/* A crowd of messages, as in a split vote, has no labels, because they could not be read. Labels
 * come last, so that no trail or dot covers them. */
function drawFlights(flights, ring, taken) {
  const isCrowded = flights.filter(flight => !flight.isRoutine).length > ring.seats.length;
  const drawn = flights.map(flight => drawFlight(flight, ring, taken, isCrowded));

  const dots = drawn.filter(one => !one.hasLabel), labels = drawn.filter(one => one.hasLabel);
  return [...drawn.map(one => one.trail), ...[...dots, ...labels].map(one => one.message)];
}

/* `named` is from a step of an explanation, and `hinted` is the peer that the guide points at. */
function decorateScene({state, flights = []}, named, hinted) {
  const isShown = ({from, to}) => !named && from !== to && Math.max(from, to) <= state.peers.length;
  const styleOf = id => id === selection.peer ? "selected" : id === hinted ? "hinted" : "";
  const showsProgress = byId("progress").checked && !hasPages();

  return {
    isTall: true,
    showsProgress,
    ...hasPages() ? {} : fitState({...state, named, showsProgress}, measureRoom()),
    asTarget: (id, shape) => target(
        "peer", id, `Peer ${id}, ${state.peers[id - 1].title}`, at(0, 0, styleOf(id), shape)),
    drawTargets: (ring, taken) =>
        [...drawLinkTargets(state, ring), ...drawFlights(flights.filter(isShown), ring, taken)]
  };
}
