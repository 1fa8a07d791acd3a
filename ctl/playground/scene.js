/* Adds to the player's picture what only the playground has: moving messages, targets for clicks,
 * and their popups. All text becomes text nodes, so none can inject HTML. */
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

/* A heartbeat is a dot, and any other message has its label. Requests are filled, replies are
 * hollow, and a lost message is a cross. */
function drawFlight(flight, ring) {
  const {from, to, text, kind, fields, drop, progress, isReply, isRoutine, isLost} = flight;
  const link = linkOf(from, to, ring.seats.length, ring, 0), [x, y] = link.point(progress);
  const trail = make("path", {class: "trail", d: `M${link.point(0)}L${x} ${y}`});
  const shape = isLost ? make("path", {class: "cross", d: "M-6-6l12 12m0-12l-12 12"})
      : isRoutine      ? make("circle", {class: "dot", r: 7.5})
                       : pill(0, 0, "", text);

  return make(
      "g", {class: `flight message ${kind} ${isReply ? "reply" : "request"}`}, trail,
      target(
          "message", JSON.stringify({fields, drop}), `From peer ${from} to peer ${to}`,
          at(x, y, "", make("circle", {class: "reach", r: 15}), shape)));
}

/* `named` is from a step of an explanation, and `hinted` is the peer that the guide points at. */
function decorateScene({state, flights = []}, named, hinted) {
  const isShown = ({from, to}) => !named && from !== to && Math.max(from, to) <= state.peers.length;
  return {
    isTall: true,
    showsProgress: byId("progress").checked && !hasPages(),
    asTarget: (id, shape) => target(
        "peer", id, `Peer ${id}, ${state.peers[id - 1].title}`,
        at(0, 0, id === hinted ? "hinted" : "", shape)),
    drawOverlay: ring =>
        [...drawLinkTargets(state, ring),
         ...flights.filter(isShown).map(one => drawFlight(one, ring))]
  };
}

/* ---- popups ---- */

let popupAnchor = null; /* the element whose popup is open */

function closePopup() {
  byId("popup").hidden = true;
  popupAnchor?.focus({preventScroll: true});
  popupAnchor = null;
}

/* Open the popup next to an element. The popup itself gets the focus, because Space would press a
 * button such as Kill. Tab leads to the buttons. */
function showPopup(anchor, title, ...children) {
  const popup = byId("popup"), around = anchor.getBoundingClientRect(), GAP = 8;
  popup.replaceChildren(
      make("h2", {id: "popup-title"}, title), ...children,
      actionButton("dismiss", {"aria-label": "Close"}, "×"));
  popup.hidden = false;
  popupAnchor = anchor;

  const {offsetWidth: width, offsetHeight: height} = popup;
  const left =
      Math.min(around.x + (around.width - width) / 2, document.body.clientWidth - width - GAP);
  const isBelow = around.bottom + height + GAP < innerHeight;
  const top = isBelow ? around.bottom + GAP : around.top - height - GAP;
  popup.style.left = `${Math.max(GAP, left)}px`;
  popup.style.top = `${Math.max(GAP, top) + scrollY}px`;
  popup.focus({preventScroll: true});
}

function showMessagePopup(anchor, {fields, drop}) {
  showPopup(
      anchor, anchor.getAttribute("aria-label"), make("p", {}, fields),
      drop ? actionButton("drop", {"data-value": drop}, "Drop it") : "");
}

function showPeerPopup(anchor, {peers}, id, value) {
  const peer = peers[id - 1], isDead = peer.condition === "dead",
        isPaused = peer.condition === "paused";
  const offer = (verb, name, isPossible = true) => actionButton(
      "command", {"data-value": `${verb} ${id}`, ...isPossible ? {} : {disabled: ""}}, name);
  const isIsolated = peer.cut.length === peers.length - 1;

  showPopup(
      anchor, `Peer ${id}: ${peer.title}`, make("p", {}, peer.variables),
      isDead ? offer("restart", "Restart") : offer("kill", "Kill"),
      isPaused ? offer("resume", "Resume") : offer("pause", "Pause", !isDead),
      isIsolated ? offer("heal cuts", "Reconnect") : offer("isolate", "Isolate"),
      offer("timeout", "Time out", peer.canTimeOut), ...isDead ? [] : [
        make(
            "label", {}, "x =",
            make(
                "input",
                {id: "value", value, maxlength: 12, autocomplete: "off", autocapitalize: "off"})),
        actionButton("write-here", {type: "submit", "data-value": id}, "Write here"),
        actionButton("read", {"data-value": id}, "Read x here")
      ]);
}
