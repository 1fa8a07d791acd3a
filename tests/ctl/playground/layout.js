/* Measures the playground's layout for playground_test.c, which evaluates this object in the page.
 * Each check returns a list of what is wrong. */
({
  /* The box of a text includes some room above and below its letters. */
  TOLERANCE: 2,
  CARDS: ".ring .role > rect",
  LOGS: ".logs .log",
  LABELS: ".side text, .figure .pill, .client, .logs > text, .headline span:first-child, .badges b",
  PANEL: "#selection :is(h2, dl, table, button)",
  CONTROLS: ":is(button, select, input, a):not(#chapters *)",

  find: (selector, root = document) => [...root.querySelectorAll(selector)].filter(
      node => node.checkVisibility({visibilityProperty: true})),
  nameOf: node => `"${node.textContent || node.parentNode.textContent || node.id}"`,

  innerBox(node) {
    const {left, right, top, bottom} = node.getBoundingClientRect(), by = this.TOLERANCE;
    return {left: left + by, right: right - by, top: top + by, bottom: bottom - by};
  },

  isInside(node, parent) {
    const inner = this.innerBox(node), outer = parent.getBoundingClientRect();
    const fitsAcross = inner.left >= outer.left && inner.right <= outer.right;
    return fitsAcross && inner.top >= outer.top && inner.bottom <= outer.bottom;
  },

  /* A node is hidden if it is outside the window, clipped, or below something from elsewhere. */
  hidden(nodes) {
    const isHidden = node => {
      const {left, right, top, bottom} = this.innerBox(node);
      const home = node.closest(".figure, .headline p, .badges, #selection, nav, #controls");
      const x = (left + right) / 2, y = (top + bottom) / 2;
      return [[left, y], [right, y], [x, top], [x, bottom]].some(
          point => !home.contains(document.elementFromPoint(...point)));
    };
    return nodes.filter(isHidden).map(node => `${this.nameOf(node)} is hidden`);
  },

  /* A click anywhere on a card must select its peer, even if a link runs across the card. */
  unreachable(card) {
    const {left, right, top, bottom} = this.innerBox(card), y = (top + bottom) / 2;
    const isOwn = part =>
        card.parentNode.contains(document.elementFromPoint(left + part * (right - left), y));
    return [0, 0.1, 0.3, 0.5, 0.7, 0.9, 1].every(isOwn) ? [] : [`${this.nameOf(card)} is covered`];
  },

  overlapping(nodes) {
    const overlap = (one, other) => {
      const a = this.innerBox(one), b = this.innerBox(other);
      return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    };
    return nodes.flatMap(
        (one, i) => nodes.slice(0, i)
                        .filter(other => overlap(one, other))
                        .map(other => `${this.nameOf(one)} overlaps ${this.nameOf(other)}`));
  },

  /* The texts of a card or an entry must stay on it, and apart from each other. */
  crowded(shape) {
    const texts = this.find("text, .timer, .votes", shape.parentNode);
    const outside = texts.filter(text => !this.isInside(text, shape));
    return [...outside.map(text => `${this.nameOf(text)} sticks out`), ...this.overlapping(texts)];
  },

  /* A message follows its link, so no link may run behind a card. */
  coveredLinks(cards) {
    const STEPS = 40, boxes = cards.map(card => card.getBoundingClientRect());
    const isOnCard = ({x, y}) =>
        boxes.some(box => box.left < x && x < box.right && box.top < y && y < box.bottom);
    const pointsOf = path => [...Array(STEPS + 1).keys()].map(
        i => path.getPointAtLength(path.getTotalLength() * i / STEPS)
                 .matrixTransform(path.getScreenCTM()));

    return this.find(".ring :is(.idle, .cut, .trail)")
        .filter(path => pointsOf(path).some(isOnCard))
        .map(path => `a line of the class "${path.classList}" runs behind a card`);
  },

  smallTexts() {
    const hasText = node => [...node.childNodes].some(child => child.data?.trim());
    const sizeOf = node =>
        parseFloat(getComputedStyle(node).fontSize) * (node.getScreenCTM?.().a ?? 1);
    return this.find("body *")
        .filter(node => hasText(node) && sizeOf(node) < 11.99)
        .map(node => `${this.nameOf(node)} has ${sizeOf(node)} pixels`);
  },

  problems() {
    const cards = this.find(this.CARDS), logs = this.find(this.LOGS);
    const parts = [...cards, ...logs, ...this.find(this.LABELS), ...this.find(this.PANEL)];
    const {scrollWidth, scrollHeight} = document.documentElement;
    const count = player.frame.state.peers.length;

    return [
      ...cards.length === count && logs.length === count ? [] : ["a peer or a log is missing"],
      ...scrollWidth > innerWidth || scrollHeight > innerHeight ? ["the page scrolls"] : [],
      ...this.hidden(
          [...parts, ...this.find(".hinted, [data-do=play], .write-lost:first-child button")]),
      ...this.overlapping(parts), ...cards.flatMap(card => this.unreachable(card)),
      ...[...cards, ...this.find(".entry > rect")].flatMap(shape => this.crowded(shape)),
      ...this.coveredLinks(cards), ...this.smallTexts()
    ];
  },

  /* Return the percentage of the window that the smallest box around the peers and logs takes. */
  clusterShare() {
    const boxes =
        this.find(`${this.CARDS}, ${this.LOGS}`).map(node => node.getBoundingClientRect());
    const span = (low, high) =>
        Math.max(...boxes.map(box => box[high])) - Math.min(...boxes.map(box => box[low]));
    return Math.floor(
        100 * span("left", "right") * span("top", "bottom") / (innerWidth * innerHeight));
  },

  /* Return the percentage of the figure's height that the ring takes. */
  ringShare() {
    const heightOf = selector => this.find(selector)[0].getBoundingClientRect().height;
    return Math.floor(100 * heightOf(".ring") / heightOf(".figure"));
  },

  countControls() {
    return this.find(this.CONTROLS, document.querySelector(":modal") ?? document).length;
  }
})
