/* Draws a frame of the playground: the picture of the exported pages (web_picture.js), with moving
 * messages and with targets for clicks. All text becomes text nodes, so none can inject HTML. */
const byId = id => document.getElementById(id);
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

/* Compared with the exported pages, the cards are smaller, so that messages have room to move. */
function ringFor(count, isNarrow) {
  const card = count > 7 ? 0.72 : count > 5 ? 0.88 : 1.08;
  if (isNarrow) return {width: 420, height: 340, x: 152, y: 142, power: 0.7, card: 0.85 * card};
  return {width: 600, height: 440, x: 228, y: 186, power: 0.8, card};
}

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

function drawPeerTargets({peers}, ring, hinted) {
  return peers.map(
      (peer, i) => target(
          "peer", i + 1, `Peer ${i + 1}, ${peer.title}`,
          at(...placeOf(i + 1, peers.length, ring), i + 1 === hinted ? "hinted" : "",
             box(ring.card * CARD.width + 8, ring.card * CARD.height + 8, 14))));
}

function drawLinkTargets(state, ring) {
  const targets = [], count = state.peers.length;
  for (let a = 1; a <= count; a++)
    for (let b = a + 1; b <= count; b++) {
      const link = linkOf(a, b, count, ring, 0), verb = isLinkCut(state, a, b) ? "heal" : "cut";
      targets.push(target(
          "link", `${a} ${b}`, `${verb} the link between ${a} and ${b}`, link.line("reach"),
          pill(...link.point(0.5), "offer", verb)));
    }
  return targets;
}

/* A heartbeat is a dot, and any other message has its label. Requests are filled, and replies are
 * hollow. A lost message turns into a cross just before the middle of its link. */
function drawFlight({from, to, text, kind, fields, progress, isReply, isRoutine, isLost}, ring) {
  const link = linkOf(from, to, ring.seats.length, ring, 0), [x, y] = link.point(progress);
  const trail = make("path", {class: "trail", d: `M${link.point(0)}L${x} ${y}`});

  let shape = isRoutine ? make("circle", {class: "dot", r: 6.5}) : pill(0, 0, "", text);
  if (isLost && progress > 0.36)
    shape = make("path", {class: "cross", d: "M-6-6l12 12m0-12l-12 12"});

  return make(
      "g", {class: `flight message ${kind} ${isReply ? "reply" : "request"}`}, trail,
      target(
          "message", fields, `From peer ${from} to peer ${to}`,
          at(x, y, "", make("circle", {class: "reach", r: 15}), shape)));
}

/* `named` is from a step of an explanation, and `hinted` is the peer that the guide points at. */
function drawScene({state, flights}, named, hinted) {
  const count = state.peers.length, isNarrow = innerWidth < 600;
  const isShown = ({from, to}) => !named && from !== to && Math.max(from, to) <= count;
  const drawOverlay = ring =>
      [...drawPeerTargets(state, ring, hinted), ...drawLinkTargets(state, ring),
       ...flights.filter(isShown).map(flight => drawFlight(flight, ring))];

  const [headline, figure, ...rest] = drawPicture(
      {...state, named, drawOverlay, ring: ringFor(count, isNarrow)}, undefined, isNarrow);
  figure.firstChild.setAttribute("role", "group"); /* an image could not contain buttons */
  update(byId("picture"), headline, figure, ...rest);
}

/* Open the popup next to an element, and move the focus into it. */
function showPopup(anchor, title, ...children) {
  const popup = byId("popup"), around = anchor.getBoundingClientRect(), GAP = 8;
  popup.replaceChildren(
      make("h2", {id: "popup-title"}, title), ...children,
      actionButton("dismiss", {"aria-label": "Close"}, "×"));
  popup.hidden = false;

  const {offsetWidth: width, offsetHeight: height} = popup;
  const left =
      Math.min(around.x + (around.width - width) / 2, document.body.clientWidth - width - GAP);
  const top =
      around.bottom + height + GAP < innerHeight ? around.bottom + GAP : around.top - height - GAP;
  popup.style.left = `${Math.max(GAP, left)}px`;
  popup.style.top = `${Math.max(GAP, top) + scrollY}px`;
  popup.querySelector("button").focus({preventScroll: true});
}

function showPeerPopup(anchor, {peers}, id, value) {
  const peer = peers[id - 1], isDead = peer.condition === "dead",
        isPaused = peer.condition === "paused";
  const offer = (verb, name, isPossible = true) => actionButton(
      "command", {"data-value": `${verb} ${id}`, ...isPossible ? {} : {disabled: ""}}, name);
  const isIsolated = peer.cut.length === peers.length - 1;

  showPopup(
      anchor, `Peer ${id}: ${peer.title}`,
      isDead ? offer("restart", "Restart") : offer("kill", "Kill"),
      isPaused ? offer("resume", "Resume") : offer("pause", "Pause", !isDead),
      isIsolated ? offer("heal cuts", "Reconnect") : offer("isolate", "Isolate"),
      offer("timeout", "Time out", !isDead && !isPaused && peer.role !== "leader"),
      ...isDead ? [] : [
        make(
            "label", {}, "x =",
            make(
                "input",
                {id: "value", value, maxlength: 12, autocomplete: "off", autocapitalize: "off"})),
        actionButton("write-here", {type: "submit", "data-value": id}, "Write here")
      ]);
}
