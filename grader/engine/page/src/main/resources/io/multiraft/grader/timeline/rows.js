// SPDX-License-Identifier: Apache-2.0
// Decides which events have a row of their own, and folds the others.

/** The last steps of a test are always shown, because they say what has led to the violation. */
const LAST_STEPS = 6;

/** So are the last commands that reach a group: what it owns may change between their arrival and their execution. */
const LAST_ARRIVALS = 4;

const MILESTONES = new Set(['leader', 'snapshot']);

export const LEVELS = ['causes', 'changes', 'everything'];

/** For each group and configuration, the event in which the first server of the group adopts it. */
function firstAdoptions(run) {
  const first = new Map();
  run.events.forEach(({ lane, marks = [] }, index) => {
    const mark = lane !== undefined && marks.find(({ kind }) => kind === 'config');
    const key = mark && `${run.lanes[lane].group} ${mark.text}`;
    if (mark && !first.has(key)) first.set(key, index);
  });
  return new Set(first.values());
}

export class Rows {
  /**
   * @param run the run
   * @param chain the events that explain the violation
   * @param groups which servers share a lane; null if none do
   */
  constructor(run, chain, groups = null) {
    this.groups = groups;
    this.uninvolved = new Set(groups?.bystanders());
    this.bystanders = run.story?.isComplete || groups?.groupOf.some(Boolean) ? this.uninvolved : new Set();
    this.run = run;
    this.chain = chain;
    this.lastSteps = new Set(run.events.flatMap((event, index) => (event.kind === 'step' ? [index] : [])).slice(-LAST_STEPS));
    this.adoptions = firstAdoptions(run);
    const arrivals = run.events.flatMap((event, index) => (run.lanes[event.lane]?.group && run.isArrivalOfCommand(index) ? [index] : []));
    this.arrivals = new Set(arrivals.slice(-LAST_ARRIVALS).flatMap((index) => [run.events[index].cause, index]));
    this.level = 'everything';
    this.hiddenLanes = new Set();
    this.hiddenKinds = new Set();
    this.followed = undefined; // the events that touch the key or bucket that the reader follows
    this.opened = new Set(); // events that are shown although they would be folded
    this.update();
  }

  /** Whether the rows are only the few events that tell the failure. */
  get tellsStory() {
    return this.level === 'causes' && Boolean(this.run.story?.isComplete);
  }

  /** The lanes in their order. Unless all events are shown, a node that takes no part has none until one of its events is. */
  lanes() {
    const active = new Set(this.rows.map(({ event }) => this.run.events[event]?.lane));
    const isOfStory = (lane) => !this.uninvolved.has(lane) || (this.run.lanes[lane].role === 'server' && !this.bystanders.has(lane));
    const isActive = (lane) => active.has(lane) || this.groups?.groupOf[lane] && this.groups.membersOf(lane).some((member) => active.has(member));
    const takesPart = (lane) => (this.followed ? isActive(lane) : this.level !== 'causes' || isOfStory(lane) || isActive(lane));
    return this.run.orderedLanes().filter((lane) => !this.hiddenLanes.has(lane) && takesPart(lane));
  }

  #isShown(index) {
    const event = this.run.events[index];
    if (event.kind === 'end' || (event.kind === 'earlier' && event.lane === undefined)) return true;
    if (this.hiddenLanes.has(event.lane)) return false;
    if (this.opened.has(index)) return true;
    const message = this.run.messages[event.message];
    if (message && this.hiddenKinds.has(message.method)) return false;
    if (this.followed && !this.followed.has(index) && index !== this.run.focus) return false;
    if (this.groups?.isInternal(index)) return false;
    if (this.tellsStory) return this.run.keyEvents.includes(index) || this.#isElectionInOpenGroup(event);
    if (this.level === 'causes' && this.bystanders.has(event.lane) && !this.chain.has(index)) return false;
    if (this.level === 'everything' || this.chain.has(index) || (this.lastSteps.has(index) && this.run.showsSteps)) return true;
    if (this.level === 'changes') return this.followed ? this.#changesSubject(index) : this.run.isEventful(index);
    return this.#isMilestone(event) || this.adoptions.has(index) || this.arrivals.has(index);
  }

  /** Of the events of a key or bucket, these are neither requests, nor their retries, nor commands without an effect. */
  #changesSubject(index) {
    const { marks = [], hasNoEffect } = this.run.events[index];
    return this.run.operationAt(index)?.to === index || (!hasNoEffect && marks.some(({ kind }) => !['call', 'append', 'commit'].includes(kind)));
  }

  #isElectionInOpenGroup(event) {
    return this.groups.opened.has(this.groups.groupOf[event.lane]) && (event.marks ?? []).some(({ kind }) => kind === 'leader');
  }

  /** Faults, elections and snapshots are shown at all levels, because they structure the run. */
  #isMilestone(event) {
    return (
      event.kind === 'fault' ||
      (event.kind === 'start' && event.cause !== undefined) ||
      (event.marks ?? []).some((mark) => MILESTONES.has(mark.kind))
    );
  }

  /** Computes all rows. Each is an event, or a fold with the events from `from` to `to`. No event is in neither. */
  update() {
    this.rows = [];
    this.rowOf = new Int32Array(this.run.events.length);
    for (let index = 0, end; index < this.run.events.length; index = end) {
      end = index + 1;
      if (this.#isShown(index)) {
        this.rows.push({ event: index });
      } else {
        while (end < this.run.events.length && !this.#isShown(end)) end++;
        this.rows.push({ from: index, to: end - 1 });
      }
      this.rowOf.fill(this.rows.length - 1, index, end);
    }
  }

  isFolded(index) {
    return this.rows[this.rowOf[index]].event !== index;
  }

  /** Shows an event that is folded. */
  show(index, keepsLaneHidden) {
    if (this.isFolded(index)) {
      if (!keepsLaneHidden) this.hiddenLanes.delete(this.run.events[index].lane);
      this.opened.add(index);
      this.update();
    }
  }

  /** Shows the first events of a fold. */
  open(fold, maxEvents = 200) {
    const all = Array.from({ length: fold.to - fold.from + 1 }, (none, offset) => fold.from + offset);
    const outer = all.filter((index) => !this.groups?.isInternal(index));
    const visible = (outer.length ? outer : all).filter((index) => !this.hiddenLanes.has(this.run.events[index].lane));
    if (!visible.length) all.forEach((index) => this.hiddenLanes.delete(this.run.events[index].lane));
    (visible.length ? visible : all).slice(0, maxEvents).forEach((index) => this.opened.add(index));
    this.update();
  }

  /** The next event that has a row, in the given direction. */
  neighbour(index, step) {
    for (let row = this.rowOf[index] + step; row >= 0 && row < this.rows.length; row += step) {
      if (this.rows[row].event !== undefined) return this.rows[row].event;
    }
    return undefined;
  }
}
