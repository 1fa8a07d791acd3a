/* Shows the selected peer or message beside the picture, with what a visitor can do to it. A peer's
 * variables follow the run. A message would be gone at once, so it holds the run. */
const selection = {
  peer: 0,      /* its number, or 0 */
  message: null /* at most one of the two is selected */
};

const closeButton = (action, style = "") =>
    actionButton(action, {class: `close ${style}`, "aria-label": "Close"}, "×");
const titleOfSelection = text => make("h2", {id: "selection-title"}, text);

/* Draw a leader's indexes, with a column for each follower. */
function drawIndexTable(followers) {
  const drawRow = name => make(
      "tr", {}, make("th", {}, name),
      ...followers.map(follower => make(name === "peer" ? "th" : "td", {}, follower[name])));
  return make("table", {}, ...["peer", "nextIndex", "matchIndex"].map(drawRow));
}

function drawPeerActions({peers}, id, isHinted) {
  const {condition, cut, canTimeOut} = peers[id - 1];
  const isDead = condition === "dead", isIsolated = cut.length === peers.length - 1;

  const offer = (action, value, name, isPossible, style = "") => actionButton(
      action, {"data-value": value, class: style, ...isPossible ? {} : {disabled: ""}}, name);
  const command = (verb, name, isPossible = true) =>
      offer("command", `${verb} ${id}`, name, isPossible);

  return [
    isDead ? command("restart", "Restart") : command("kill", "Kill"),
    condition === "paused" ? command("resume", "Resume") : command("pause", "Pause", !isDead),
    isIsolated ? command("heal cuts", "Reconnect") : command("isolate", "Isolate"),
    command("timeout", "Time out", canTimeOut),
    offer("write-here", id, "Write here", !isDead, isHinted ? "hinted" : ""),
    offer("read-here", id, "Read here", !isDead)
  ];
}

function drawSelectedPeer({state, guide}, id) {
  const {title, variables, followers} = state.peers[id - 1];
  const drawVariable = ({name, value}) => [make("dt", {}, name), make("dd", {}, value)];
  const hasGuide = guide && !page.detour;

  return [
    titleOfSelection(`Peer ${id}: ${title}`),
    /* the buttons come first, so that they stay in place when the variables change */
    make("div", {class: "actions"}, ...drawPeerActions(state, id, hasGuide && guide.peer === id)),
    make(
        "div", {class: "variables"}, make("dl", {}, ...variables.flatMap(drawVariable)),
        followers.length > 0 ? drawIndexTable(followers) : ""),
    /* the button that the guide points at is behind the selection */
    closeButton("deselect", hasGuide && guide.action ? "hinted" : "")
  ];
}

const drawSelectedMessage = ({from, to, fields, drop}) =>
    [titleOfSelection(`From peer ${from} to peer ${to}`), make("p", {}, fields),
     drop ? actionButton("drop", {"data-value": drop}, "Drop it") : "", closeButton("deselect")];

function drawSelection(frame) {
  if (selection.peer > frame?.state.peers.length) selection.peer = 0;

  const {peer, message} = selection, panel = byId("selection");
  if (peer) update(panel, ...drawSelectedPeer(frame, peer));
  else if (message) update(panel, ...drawSelectedMessage(message));
  else update(panel);
  document.body.classList.toggle("selecting", Boolean(peer || message));
}

/* The panel itself gets the focus, because Space would press a button such as Kill. Tab leads to
 * the buttons. */
function select({peer = 0, message = null}) {
  Object.assign(selection, {peer, message});
  document.body.classList.remove("has-acted");
  drawSelection(player.frame);
  showEditor(false);
  drawStage();

  byId("selection").focus({preventScroll: true});
  byId("selection").scrollIntoView({block: "nearest"});
}

function closeSelection() {
  if (!selection.peer && !selection.message) return;

  /* the keyboard's focus would otherwise be lost with the panel */
  if (byId("selection").matches(":has(:focus-visible), :focus-visible"))
    document.querySelector(`[data-do=peer][data-value="${selection.peer}"]`)?.focus();

  Object.assign(selection, {peer: 0, message: null});
  drawSelection(player.frame);
  drawStage();
}
