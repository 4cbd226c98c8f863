// SPDX-License-Identifier: Apache-2.0
// The space-time diagram: a lane for each node, time runs downwards. Draws only the rows that are visible.

import { fitColumns } from './columns.js';
import { html, svg } from './elements.js';
import { fitted, widthOf, wrapped } from './labels.js';
import { roleName, say } from './messages.js';
import { Run } from './run.js';

const TIME_WIDTH = 78;
const NETWORK_WIDTH = 26;
const BUCKET_STRIP_WIDTH = 11;
const MAX_ARROWS = 300;
/** The cross of a lost message is this share of a lane before its receiver, and so nearer to it than to any other node. */
const LOSS_BEFORE_RECEIVER = 0.35;

/** The lanes get this share of the width, and the labels the rest. */
const SHARE_OF_LANES = 0.4;

/** A story needs the room for its labels. */
const STORY_LANE_WIDTH = 48;
const LINE_HEIGHT = 13;
const FOLD_HEIGHT = 14;

/** A narrower lane has no room for its name, even if that is written upwards. */
const MIN_LANE_WIDTH = 14;

/** The strips of further buckets are left out if they would take more than this share of the width. */
const SHARE_OF_STRIPS = 0.2;

export class Lanes {
  /**
   * @param header shows the names of the lanes
   * @param scroller scrolls the diagram
   * @param actions `select(event)`, `open(fold)` and `toggle(lane)`; if the rows have groups, also `toggleGroup(name)`
   *   `headline(event)`, and `letterOf(event)`, which is undefined unless the event is marked
   * @param sizes other values for `rowHeight`, `timeWidth`, `networkWidth` and `share`
   */
  constructor(run, rows, chain, header, scroller, actions, sizes = {}) {
    Object.assign(this, { run, rows, chain, header, scroller, actions });
    Object.assign(this, { rowHeight: 26, timeWidth: TIME_WIDTH, networkWidth: NETWORK_WIDTH, share: SHARE_OF_LANES }, sizes);
    this.selected = undefined;
    this.matches = new Set();
    this.buckets = [];
    this.canvas = svg('svg', { class: 'diagram', role: 'img', 'aria-label': say('diagram') });
    this.spacer = html('div', { class: 'spacer' }, this.canvas);
    scroller.append(this.spacer);
    scroller.addEventListener('scroll', () => this.#requestDraw());
    new ResizeObserver(() => this.layout()).observe(scroller);
    this.layout();
  }

  #requestDraw() {
    this.pending ??= requestAnimationFrame(() => {
      this.pending = undefined;
      this.draw();
    });
  }

  /** Computes the positions of the lanes. Called when the size, the rows or the filters have changed. */
  layout() {
    const { fontSize, fontFamily } = getComputedStyle(this.canvas);
    this.font = `${fontSize} ${fontFamily}`;
    this.width = this.scroller.clientWidth;
    this.height = this.scroller.clientHeight;
    const order = this.rows.lanes();
    this.allColumns = this.rows.groups?.columns(order) ?? order.map((lane) => ({ name: this.run.lanes[lane].name, role: this.run.lanes[lane].role, lanes: [lane] }));
    this.#layoutStrips();
    this.left = this.timeWidth + this.networkWidth;
    const room = (this.lanesEnd - this.left) * this.share;
    this.capacity = Math.max(2, Math.min(this.allColumns.length, Math.floor(room / MIN_LANE_WIDTH)));
    const count = Math.max(1, Math.min(this.capacity, this.allColumns.length));
    this.laneWidth = Math.min(this.rows.tellsStory ? STORY_LANE_WIDTH : 90, room / count);
    this.labelX = this.left + count * this.laneWidth + 10;
    this.tops = [0];
    for (const row of this.rows.rows) this.tops.push(this.tops.at(-1) + (row.event === undefined ? Math.min(FOLD_HEIGHT, this.rowHeight) : this.rowHeight));
    this.spacer.style.height = `${this.tops.at(-1) + 20}px`;
    this.columns = undefined;
    this.#layoutArrows();
    this.draw();
  }

  /** Each bucket has a strip for each group that has ever had it. */
  #layoutStrips() {
    this.strips = [];
    let width = 0;
    for (const bucket of this.buckets) {
      const changes = this.run.bucketChanges.filter((change) => change.bucket === bucket);
      const groups = [...new Set(changes.map(({ gid }) => gid))].sort((a, b) => a - b);
      const own = groups.length * BUCKET_STRIP_WIDTH + 14;
      if (!groups.length || (width > 0 && width + own > this.width * SHARE_OF_STRIPS)) continue;
      this.strips.push({ bucket, changes, groups, offset: width });
      width += own;
    }
    this.lanesEnd = this.width - width;
  }

  /** If there are too many lanes, it depends on the rows on the screen which of them are drawn. */
  #placeColumns() {
    const isCrowded = this.allColumns.length > this.capacity;
    const columns = isCrowded ? fitColumns(this.allColumns, this.capacity, this.#activeLanes()) : this.allColumns;
    if (JSON.stringify(columns) === JSON.stringify(this.columns)) return;
    this.columns = columns;
    this.x = new Map(columns.flatMap(({ lanes }, position) => lanes.map((lane) => [lane, this.left + (position + 0.5) * this.laneWidth])));
    this.#drawHeader(isCrowded);
  }

  /** The lanes of the rows on the screen, and then those at the other ends of their arrows. */
  #activeLanes() {
    const isVisible = (row) => 0 <= this.y(row) && this.y(row) <= this.height;
    const events = this.#visibleRows().filter(([, number]) => isVisible(number)).map(([row]) => row.event);
    const messages = this.arrows.filter(({ from, to }) => isVisible(from) || isVisible(to)).map(({ index }) => this.run.messages[index]);
    events.sort((a, b) => (b === this.selected) - (a === this.selected));
    return [...events.map((index) => this.run.events[index]?.lane), ...messages.flatMap(({ from, to }) => [from, to])];
  }

  /** The messages whose sending and handling are both shown, and the lost ones that are shown. */
  #layoutArrows() {
    this.arrows = [];
    this.run.messages.forEach((message, index) => {
      if (message.event === undefined || this.rows.hiddenKinds.has(message.method)) return;
      if (this.rows.tellsStory && !this.run.isAside(message)) this.#addShortArrows(message, index);
      if (this.rows.isFolded(message.event)) return;
      const from = this.rows.rowOf[message.event];
      const handled = (message.handlingEvents ?? []).filter((event) => !this.rows.isFolded(event));
      handled.forEach((event, copy) => this.arrows.push({ index, from, to: this.rows.rowOf[event], copy, event }));
      if (!message.handlingEvents?.length) this.arrows.push({ index, from, to: from });
    });
  }

  /** In a story, the other end of a message has no row, so its arrow begins or ends between two rows. */
  #addShortArrows(message, index) {
    for (const event of message.handlingEvents?.slice(0, 1) ?? []) {
      const [hasSender, hasReceiver] = [message.event, event].map((end) => !this.rows.isFolded(end));
      const row = this.rows.rowOf[hasSender ? message.event : event];
      if (hasSender !== hasReceiver) this.arrows.push({ index, from: hasSender ? row : row - 0.4, to: hasSender ? row + 0.4 : row, copy: 0, event });
    }
  }

  /** A click on a group opens it, and one on any of its servers closes it again. Other lanes are hidden by a click. */
  #laneButton({ name, role, group, lanes: [lane, ...others] }) {
    if (role === 'others') {
      return html('span', { class: 'lane others', title: [lane, ...others].map((each) => this.run.nameOf(each)).join(', '), style: `left:${this.x.get(lane)}px` }, name);
    }
    const isHidden = this.rows.hiddenLanes.has(lane);
    const isClosed = others.length > 0;
    const title = group ? say(isClosed ? 'open-group' : 'close-group', { group }) : say(isHidden ? 'show-lane' : 'hide-lane', { role: say(`lane-${role}`) });
    const style = isHidden ? undefined : `left:${this.x.get(lane)}px;max-width:${Math.max(MIN_LANE_WIDTH, this.laneWidth - 2)}px`;
    // after the first click of a double click, another lane is in this place
    const onclick = ({ detail }) => detail < 2 && (group ? this.actions.toggleGroup(group) : this.actions.toggle(lane));
    return html(
      'button',
      { class: `lane ${role}${isHidden ? ' hidden' : ''}`, title, style, onclick, 'data-group': group, 'aria-expanded': group && String(!isClosed) },
      name,
      role === 'test' ? html('small', {}, say('test')) : undefined,
    );
  }

  #drawHeader(isCrowded) {
    const hiddenColumns = [...this.rows.hiddenLanes].map((lane) => ({ name: this.run.lanes[lane].name, role: this.run.lanes[lane].role, lanes: [lane] }));
    const lanes = [...this.columns, ...hiddenColumns].map((column) => this.#laneButton(column));
    const buckets = this.strips.map((strip) =>
      html(
        'span',
        { class: 'bucket', style: `left:${this.#stripX(strip, 0) - 4}px`, title: say('bucket-strips', strip) },
        `b${strip.bucket}`,
        html('small', {}, ...strip.groups.map((gid) => html('span', {}, String(gid)))),
      ),
    );
    const hidden = lanes.filter((lane) => lane.classList.contains('hidden'));
    const absent = this.run.lanes.length - this.x.size - hidden.length;
    this.header.classList.remove('narrow');
    this.header.replaceChildren(
      html('span', { class: 'time' }, this.run.hasLineNumbers ? say('line') : say('seconds')),
      ...lanes.filter((lane) => !hidden.includes(lane)),
      ...buckets,
      html(
        'div',
        { class: 'hidden-lanes', style: `left:${this.labelX}px;right:${this.width - this.lanesEnd}px` },
        absent > 0 ? html('span', { class: 'absent-lanes' }, say('absent-lanes', { count: absent }), ' ') : undefined,
        hidden.length ? [say('hidden-lanes'), ' ', ...hidden] : undefined,
      ),
    );
    // if a name does not fit, all are written upwards, so that no two are cut to the same letters
    this.header.classList.toggle('narrow', isCrowded || lanes.some((lane) => lane.scrollWidth > lane.clientWidth));
    // the height must not depend on the lanes on the screen, because these depend on it
    const height = isCrowded ? this.allColumns.reduce((most, { name }) => Math.max(most, widthOf(name, `600 ${this.font}`) + 14), 0) : Math.max(0, ...lanes.map((lane) => lane.offsetHeight));
    this.header.style.minHeight = `${Math.ceil(height) + 8}px`;
  }

  #stripX({ offset }, group) {
    return this.lanesEnd + 8 + offset + group * BUCKET_STRIP_WIDTH;
  }

  /** The middle of a row on the screen. `row` may lie between two rows, or outside of all. */
  y(row) {
    const nearest = Math.max(0, Math.min(this.tops.length - 2, Math.round(row)));
    return (this.tops[nearest] + this.tops[nearest + 1]) / 2 + (row - nearest) * this.rowHeight - this.top;
  }

  /** The area of a row on the screen. */
  #box(row) {
    return { x: 0, y: this.tops[row] - this.top, width: this.width, height: this.tops[row + 1] - this.tops[row] };
  }

  /** Scrolls so that an event is visible. */
  reveal(index, position = 0.5) {
    const y = this.tops[this.rows.rowOf[index]];
    const { scrollTop, clientHeight } = this.scroller;
    if (y < scrollTop || y > scrollTop + clientHeight - this.rowHeight) {
      this.scroller.scrollTop = y - clientHeight * position;
    }
    this.#requestDraw();
  }

  draw() {
    this.top = this.scroller.scrollTop;
    this.first = Math.max(0, this.tops.findLastIndex((top) => top <= this.top) - 1);
    this.last = Math.min(this.rows.rows.length - 1, this.tops.findLastIndex((top) => top <= this.top + this.height) + 1);
    this.#placeColumns();
    this.canvas.setAttribute('width', this.width);
    this.canvas.setAttribute('height', this.height);
    this.canvas.replaceChildren(
      svg('g', {}, this.#drawRowBackgrounds()),
      svg('g', {}, this.#drawGuides()),
      svg('g', {}, this.#drawLanes(), this.#drawUnrecorded(), this.#drawBands(), this.#drawOperations(), this.#drawBuckets()),
      svg('g', {}, this.#drawArrows()),
      svg('g', {}, this.#drawRows()),
    );
  }

  #visibleRows() {
    return this.rows.rows.slice(this.first, this.last + 1).map((row, offset) => [row, this.first + offset]);
  }

  #drawRowBackgrounds() {
    const classOf = (row) => {
      if (row.event === undefined) return 'folded';
      return row.event === this.selected ? 'selected' : (this.run.events[row.event].shade ?? this.run.events[row.event].kind);
    };
    return this.#visibleRows()
      .filter(([row]) => ['folded', 'selected', 'end'].includes(classOf(row)))
      .map(([row, number]) => svg('rect', { class: classOf(row), ...this.#box(number) }));
  }

  /** A faint line leads from each event of a node to its label. */
  #drawGuides() {
    return this.#visibleRows().flatMap(([row, number]) => {
      const x1 = this.x.get(this.run.events[row.event]?.lane);
      const y = this.y(number);
      return x1 === undefined || this.rowHeight < 14 ? [] : [svg('line', { class: 'guide', x1, x2: this.labelX - 4, y1: y, y2: y })];
    });
  }

  /** Splits the visible part of a lane at changes, each with the event after which it applies. */
  #segments(changes, draw) {
    const segments = [];
    let begin = 0;
    let end = changes.length; // the first change that is visible, by binary search
    while (begin < end) {
      const middle = (begin + end) >> 1;
      if (this.rows.rowOf[changes[middle].event] < this.first) begin = middle + 1;
      else end = middle;
    }
    for (let i = Math.max(0, begin - 1); i < changes.length; i++) {
      const from = Math.max(this.rows.rowOf[changes[i].event], this.first - 1);
      if (from > this.last) break;
      const next = changes[i + 1];
      const to = next ? Math.min(this.rows.rowOf[next.event], this.last + 1) : this.last + 1;
      if (to > from || !next) segments.push(draw(changes[i], this.y(from), this.y(Math.max(to, from)), changes[i - 1]));
    }
    return segments;
  }

  #drawLanes() {
    return this.columns.map(({ role: kind, lanes: [lane, ...others] }) => {
      const x = this.x.get(lane);
      const base = svg('line', { class: 'lifeline', x1: x, x2: x, y1: 0, y2: this.height });
      if (others.length || kind === 'others') return kind === 'test' || kind === 'others' ? base : svg('line', { class: 'lifeline of-group', x1: x, x2: x, y1: 0, y2: this.height });
      const segments = this.#segments(this.run.roles[lane], ({ role, term }, y1, y2) =>
        svg('line', { class: `lifeline ${role ?? ''}`, x1: x, x2: x, y1, y2 }, svg('title', {}, say('role-and-term', { role: roleName(role ?? '?'), term: term ?? '?' }))),
      );
      return svg('g', {}, base, ...segments);
    });
  }

  /** Covers the colours of the lanes where the roles are not known. */
  #drawUnrecorded() {
    return this.run.unrecorded.flatMap(({ from, to }) => {
      const y = Math.max(0, this.y(this.rows.rowOf[from]));
      const height = Math.min(this.height, this.y(this.rows.rowOf[to] ?? this.rows.rows.length)) - y;
      return height > 0 ? [svg('rect', { class: 'unrecorded', x: this.left, y, width: this.labelX - 6 - this.left, height }, svg('title', {}, this.run.omission))] : [];
    });
  }

  #drawBands() {
    return this.run.bands.flatMap((band) => {
      const from = this.rows.rowOf[band.from];
      const to = band.to === undefined ? this.rows.rows.length : this.rows.rowOf[band.to];
      const isNetwork = band.lane === undefined;
      if (to < this.first || from > this.last || (!isNetwork && !this.x.has(band.lane))) return [];
      // in the lane of a group, each server has its share of the width
      const members = this.columns.find(({ lanes }) => lanes.includes(band.lane))?.lanes;
      const width = isNetwork ? 10 : 18 / members.length;
      const x = isNetwork ? this.timeWidth + 4 : this.x.get(band.lane) - 9 + width * members.indexOf(band.lane);
      const y = Math.max(-20, this.y(from));
      const height = Math.min(this.height + 20, this.y(to)) - y;
      if (height <= 0) return [];
      const shape = { class: `band ${band.kind}`, x, y, width, height };
      return [svg('rect', shape, svg('title', {}, `${this.run.nameOf(band.lane)}: ${band.text}`))];
    });
  }

  #drawOperations() {
    return this.run.operations.flatMap((operation) => {
      const from = this.rows.rowOf[operation.from];
      const to = operation.to === undefined ? this.rows.rows.length : this.rows.rowOf[operation.to];
      if (to < this.first || from > this.last || !this.x.has(operation.lane)) return [];
      const isFolded = this.rows.isFolded(operation.from) && (operation.to === undefined || this.rows.isFolded(operation.to));
      if (isFolded && !operation.problem && (this.rows.tellsStory || this.rows.followed || from === to)) return [];
      const y = Math.max(-20, this.y(from) - 4);
      const height = Math.max(8, Math.min(this.height + 20, this.y(to) + 4) - y);
      const kind = operation.problem ? 'problem' : operation.to === undefined ? 'pending' : '';
      const title = `${operation.text} -> ${operation.result ?? say('no-result')}`;
      const bar = { class: `operation ${kind}`, x: this.x.get(operation.lane) - 5, y, width: 10, height, rx: 3 };
      return [svg('rect', bar, svg('title', {}, title))];
    });
  }

  #drawBuckets() {
    return this.strips.flatMap((strip) =>
      strip.groups.flatMap((gid, group) => {
        const { bucket } = strip;
        const changes = strip.changes.filter((change) => change.gid === gid);
        const x = this.#stripX(strip, group);
        return this.#segments(changes, ({ status, version }, y1, y2) =>
          svg(
            'rect',
            { class: `status ${status}`, x, y: y1, width: BUCKET_STRIP_WIDTH - 2, height: Math.max(0, y2 - y1) },
            svg('title', {}, say('bucket-status', { gid, bucket, status: status.toUpperCase(), version })),
          ),
        );
      }),
    );
  }

  #isDimmed(index) {
    const isOfTest = ['fault', 'step'].includes(this.run.events[index].kind);
    return this.chain.size > 0 && !this.rows.followed && !isOfTest && !this.chain.has(index) && index !== this.selected && !this.matches.has(index);
  }

  #drawArrows() {
    const hasLanes = ({ from, to }) => this.x.has(from) && this.x.has(to) && (from === to || this.x.get(from) !== this.x.get(to));
    const visible = this.arrows.filter(({ index, from, to }) => Math.max(from, to) >= this.first && Math.min(from, to) <= this.last && hasLanes(this.run.messages[index]));
    const isImportant = ({ index, event }) =>
      this.chain.has(this.run.messages[index].event) && (event === undefined || this.chain.has(event));
    const important = visible.filter(isImportant);
    const others = visible.filter((arrow) => !isImportant(arrow)).slice(0, Math.max(0, MAX_ARROWS - important.length));
    return [
      ...others.map((arrow) => this.#drawArrow(arrow, true)),
      ...important.slice(0, MAX_ARROWS).map((arrow) => this.#drawArrow(arrow, false)),
    ];
  }

  #drawArrow({ index, from, to, copy, event }, isDimmed) {
    const message = this.run.messages[index];
    const isSelected = this.selected !== undefined && (message.event === this.selected || event === this.selected);
    const [x1, x2] = [this.x.get(message.from), this.x.get(message.to)];
    const y1 = this.y(from);
    const isLost = event === undefined && message.lost !== undefined && !message.inFlight;
    const classes = ['arrow', message.method, message.reply ? 'reply' : ''];
    if (Run.isHeartbeat(message)) classes.push('heartbeat');
    if (isDimmed && !isSelected && this.chain.size > 0 && !this.rows.followed) classes.push('dimmed');
    if (copy > 0) classes.push('duplicate');
    if (this.run.isLate(message)) classes.push('late');
    if (event !== undefined && event === this.run.wrongOperation?.to) classes.push('violation');
    if (isLost) classes.push('lost');
    else if (event === undefined) classes.push(message.lost === undefined && message.event === this.run.events.at(-1).cause ? 'violation' : 'in-flight');
    const title = svg('title', {}, `${Run.kindOf(message)} ${this.run.nameOf(message.from)} → ${this.run.nameOf(message.to)}: ${message.text ?? ''}${event === undefined ? ` (${message.lost ?? say('run-ended')})` : ''}`);
    if (isLost) {
      const x = x2 - Math.sign(x2 - x1) * this.laneWidth * LOSS_BEFORE_RECEIVER;
      const y = y1 + this.rowHeight * 0.45;
      return svg('g', { class: classes.join(' ') }, title, svg('path', { d: `M${x1},${y1}L${x},${y}` }), svg('path', { class: 'cross', d: `M${x - 4},${y - 4}l8,8m0,-8l-8,8` }));
    }
    const y2 = this.y(to) + (event === undefined ? this.rowHeight * 0.6 : 0);
    const length = Math.hypot(x2 - x1, y2 - y1) || 1;
    const [dx, dy] = [(x2 - x1) / length, (y2 - y1) / length];
    const [x, y] = [x2 - dx * 7, y2 - dy * 7];
    const head = `M${x},${y}L${x - dx * 8 - dy * 4},${y - dy * 8 + dx * 4}L${x - dx * 8 + dy * 4},${y - dy * 8 - dx * 4}Z`;
    return svg('g', { class: classes.join(' ') }, title, svg('path', { d: `M${x1},${y1}L${x},${y}` }), svg('path', { class: 'head', d: head }));
  }

  #drawRows() {
    let previousTime;
    return this.#visibleRows().map(([row, number]) => {
      if (row.event === undefined) return this.#drawFold(row, number);
      const event = this.run.events[row.event];
      const time = this.run.timeText(event.time, 4);
      const group = this.#drawEvent(row.event, event, this.y(number), time === previousTime ? '' : time);
      previousTime = time;
      return group;
    });
  }

  #drawFold(fold, row) {
    const count = fold.to - fold.from + 1;
    const micros = this.run.events[fold.to].time - this.run.events[fold.from].time;
    const millis = (micros / 1000).toFixed(micros < 10_000 ? 1 : 0);
    const text = say(this.run.hasLineNumbers || !micros ? 'fold' : 'timed-fold', { count, millis });
    return svg(
      'g',
      { class: 'fold', onclick: () => this.actions.open(fold) },
      svg('rect', { ...this.#box(row), width: this.lanesEnd }),
      this.rowHeight >= 14 ? svg('text', { x: this.labelX, y: this.y(row) + 4 }, text) : undefined,
    );
  }

  #drawEvent(index, event, y, time) {
    const x = event.lane === undefined ? this.timeWidth + 9 : this.x.get(event.lane);
    const kind = event.marks?.[0]?.kind ?? event.kind;
    const classes = ['event', event.kind, kind];
    if (this.#isDimmed(index)) classes.push('dimmed');
    if (event.hasNoEffect && !this.run.keyEvents.includes(index)) classes.push('without-effect');
    if (this.matches.has(index)) classes.push('match');
    if (this.run.keyEvents.includes(index)) classes.push('key');
    if (index === this.run.wrongOperation?.to) classes.push('wrong');
    const content = ['end', 'step'].includes(event.kind) ? [] : [svg('circle', { cx: x, cy: y, r: this.rowHeight >= 14 ? 5 : 2.5 })];
    content.push(svg('rect', { class: 'target', x: this.labelX, y: y - this.rowHeight / 2, width: Math.max(0, this.lanesEnd - this.labelX), height: this.rowHeight }));
    if (this.rowHeight >= 14) {
      content.push(svg('text', { class: 'time', x: 4, y: y + 4 }, time), this.#drawLabel(index, y));
    }
    return svg('g', { class: classes.join(' '), 'data-event': index, 'aria-current': index === this.selected, onclick: () => this.actions.select(index) }, ...content);
  }

  /** The labels have a column of their own, so that no arrow runs through them. */
  #drawLabel(index, y) {
    const { lane } = this.run.events[index];
    const letter = this.actions.letterOf?.(index);
    const name = (letter ? `${letter}. ` : '') + (lane === undefined ? '' : `${this.run.nameOf(lane)}  `);
    const bold = `600 ${this.font}`;
    const width = this.lanesEnd - this.labelX - widthOf(`${name}    `, this.font);
    const isMarked = this.run.events[index].repeats || letter;
    const maxLines = this.rowHeight < 2 * LINE_HEIGHT ? 1 : 2;
    if (isMarked || widthOf(this.run.outcome(index), bold) > width) {
      const lines = wrapped(isMarked ? this.actions.headline(index) : this.run.outcome(index), this.run.resultOf(index), width, bold, maxLines);
      const x = this.labelX + widthOf(name, this.font);
      const top = y + 4 - ((lines.length - 1) * LINE_HEIGHT) / 2;
      return svg('text', { class: 'label', x: this.labelX, y: top }, name, lines.map((line, number) => svg('tspan', { class: 'outcome', x, y: top + number * LINE_HEIGHT }, line)));
    }
    const outcome = this.run.outcome(index);
    const isBold = ['end', 'fault'].includes(this.run.events[index].kind);
    const trigger = fitted(this.run.trigger(index), width - widthOf(outcome, bold), isBold ? bold : this.font);
    return svg(
      'text',
      { class: 'label', x: this.labelX, y: y + 4 },
      name,
      outcome ? svg('tspan', { class: 'outcome' }, outcome) : undefined,
      trigger ? svg('tspan', { class: 'trigger' }, (outcome ? '  ' : '') + trigger) : undefined,
    );
  }
}
