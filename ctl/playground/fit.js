/* Fits the picture of free play to its room, so that all peers and logs are visible in any window.
 * The drawings' smallest texts have 12 pixels. So in a small room, the cards get lower and the logs
 * show fewer entries, and the drawings only shrink if that is not enough. Lengths are in the
 * drawings' unit, unless they are pixels. */
const STACKED_ASPECT_MAX = 1.35, DRAWINGS_GAP = 8;

/* The ring gets these shares of the width, or of the height if the logs are below it. */
const RING_WIDTH_SHARE = 0.57, RING_HEIGHT_SHARE = 0.72;
const RING_WIDTH_MIN = 296, RING_WIDTH_WITH_CLIENT = 420, REGION_PADDING = 10;
const RING_WIDTH_WITH_LANE = 380; /* messages can pass between the left and the right cards */
/* The least distances between rows of cards. High cards must leave room for the messages. */
const HIGH_CARDS_PITCH = 108, LOW_CARDS_PITCH = 56;

const LOG_NAME = 40, LOG_COLUMN = 46, LOG_COLUMN_ONE_LINE = 80, LOG_COLUMNS_MIN = 3;
const LOGS_WIDTH_MIN = 166;
const LOG_ROW_MIN = 22, LOG_ROW_TWO_LINES = 36, LOG_ROW_LARGE = 50, LOG_ROW_MAX = 58;
const LOG_HEAD = 44, LOW_LOG_HEAD = 24; /* as in drawLogs() */

/* Return the pixels that the figure has. They do not depend on its contents (page.css). */
function measureRoom() {
  const figure = byId("picture").querySelector(".fitted") ?? byId("picture");
  const {width, height} = figure.getBoundingClientRect();
  return {width: width || 1, height: height || 1}; /* a hidden figure has no size */
}

/* ---- ring ---- */

const rowsBelowTop = count => Math.max(1, Math.floor(count / 2));
const leastRingHeight = count => rowsBelowTop(count) * LOW_CARDS_PITCH + 2 * CARD.lowHeight + 4;

/* Return the place of each seat, clockwise from the top. The rows have equal distances. */
function spreadSeats(count, {width, height, hasLowCards}) {
  const seats = [...Array(count).keys()], rows = rowsBelowTop(count);
  const top = cardHeight({hasLowCards}) / 2 + 4, pitch = (height - 2 * top) / rows;
  const reach = Math.min((width - CARD.width) / 2 - REGION_PADDING, height);

  const bulgeOf = row => Math.abs(Math.sin(2 * Math.PI * row / count)) ** 0.75;
  const widest = Math.max(...seats.map(bulgeOf));

  return seats.map(seat => {
    const row = Math.min(seat, count - seat), y = top + row * pitch;
    const isAloneInRow = seat === 0 || 2 * seat === count;
    if (isAloneInRow) return [width / 2, y];

    const offset = Math.max(reach * bulgeOf(row) / widest, CARD.width / 2 + REGION_PADDING);
    return [width / 2 + (seat === row ? offset : -offset), y];
  });
}

function fitRing(count, width, totalHeight) {
  const MARGIN = 26, LOW_MARGIN = 20;
  const pitch = (totalHeight - 2 * MARGIN - CARD.height) / rowsBelowTop(count);
  const hasLowCards = pitch < HIGH_CARDS_PITCH, margin = hasLowCards ? LOW_MARGIN : MARGIN;

  const ring = {
    width: Math.floor(width),
    height: Math.floor(totalHeight) - 2 * margin,
    margin,
    hasLowCards,
    card: 1
  };
  return {...ring, places: spreadSeats(count, ring)};
}

/* ---- logs ---- */

const leastLogsHeight = count => LOW_LOG_HEAD + count * LOG_ROW_MIN;

function fitLogs(count, width, height) {
  const hasLowRows = (height - LOG_HEAD) / count < LOG_ROW_LARGE;
  const rowsHeight = height - (hasLowRows ? LOW_LOG_HEAD : LOG_HEAD);
  const row = Math.min(Math.floor(rowsHeight / count), LOG_ROW_MAX);

  /* if a command has no room below its term, wider cells have it beside the term */
  const cellsWidth = width - LOG_NAME, hasTwoLines = row >= LOG_ROW_TWO_LINES;
  const hasOneLine = !hasTwoLines && cellsWidth >= LOG_COLUMNS_MIN * LOG_COLUMN_ONE_LINE;
  const fitting = Math.floor(cellsWidth / (hasOneLine ? LOG_COLUMN_ONE_LINE : LOG_COLUMN));
  const columns = Math.max(LOG_COLUMNS_MIN, Math.min(fitting, COLUMNS_MAX));

  const logs = {name: LOG_NAME, column: Math.floor(cellsWidth / columns), row, hasOneLine};
  return {columns, hasLowRows, hasCommands: hasTwoLines || hasOneLine, logs};
}

/* Return the newest entries that fit, or earlier ones if an explanation names one of them. */
function cropLogs({peers, first, named, showsProgress}, fit) {
  const columns = fit.columns - (showsProgress ? 1 : 0); /* nextIndex may be after the last entry */
  const namedColumn = named?.index >= first ? named.index - first : Infinity;
  const skipped = Math.max(0, Math.min(peers[0].log.length - columns, namedColumn));
  const crop = cells => cells?.slice(skipped, skipped + columns);

  const cropPeer = peer => {
    const length = peer.log.findLastIndex(term => term !== null) + 1;
    const endsEarlier = skipped > 0 && length <= skipped;
    return {
      ...peer,
      log: crop(peer.log),
      commands: fit.hasCommands ? crop(peer.commands) : undefined,
      commit: peer.commit - skipped,
      endsAt: peer.endsAt ?? (endsEarlier ? first + length - 1 : undefined)
    };
  };
  return {peers: peers.map(cropPeer), first: first + skipped};
}

/* ---- picture ---- */

/* An arrangement of the ring and the logs needs at least its `least` room. In more than its `usual`
 * room, the drawings grow. */
const STACKED = {
  usual: {width: 480, height: 520},
  least: count => ({width: 330, height: leastRingHeight(count) + leastLogsHeight(count)}),

  arrange(count, width, height) {
    const usefulLogsHeight = LOW_LOG_HEAD + count * (LOG_ROW_TWO_LINES + 4);
    const wanted = Math.max(RING_HEIGHT_SHARE * height, height - usefulLogsHeight);
    const most = Math.min(width, height - leastLogsHeight(count));
    const ringHeight = Math.max(leastRingHeight(count), Math.min(wanted, most));
    return {ring: fitRing(count, width, ringHeight), ...fitLogs(count, width, height - ringHeight)};
  }
};

const SIDE_BY_SIDE = {
  usual: {width: 800, height: 440},
  least: count => ({
    width: RING_WIDTH_MIN + DRAWINGS_GAP + LOGS_WIDTH_MIN,
    height: Math.max(leastRingHeight(count), leastLogsHeight(count))
  }),

  arrange(count, width, height) {
    const wanted = Math.max(RING_WIDTH_WITH_LANE, RING_WIDTH_SHARE * width);
    const ringWidth = Math.min(wanted, width - DRAWINGS_GAP - LOGS_WIDTH_MIN);
    const logsWidth = width - ringWidth - DRAWINGS_GAP;
    return {ring: fitRing(count, ringWidth, height), ...fitLogs(count, logsWidth, height)};
  }
};

function scaleOf(arrangement, count, room) {
  const scaleTo = ({width, height}) => Math.min(room.width / width, room.height / height);
  return Math.min(scaleTo(arrangement.least(count)), Math.max(1, scaleTo(arrangement.usual)));
}

function chooseArrangement(count, room) {
  if (room.width >= STACKED_ASPECT_MAX * room.height) return SIDE_BY_SIDE;

  const shrinksMore =
      scaleOf(STACKED, count, room) < Math.min(1, scaleOf(SIDE_BY_SIDE, count, room));
  return shrinksMore ? SIDE_BY_SIDE : STACKED;
}

/* Return the members of a state that make it fit into a room of so many pixels. */
function fitState(state, room) {
  const count = state.peers.length, arrangement = chooseArrangement(count, room);
  const scale = scaleOf(arrangement, count, room);
  const sizes = arrangement.arrange(count, room.width / scale, room.height / scale);
  const fit = {...sizes, scale, isStacked: arrangement === STACKED};

  /* the client's operations are also listed beside the picture */
  const hasClient = !fit.ring.hasLowCards && fit.ring.width >= RING_WIDTH_WITH_CLIENT;
  return {fit, client: hasClient ? state.client : [], ...cropLogs(state, fit)};
}
