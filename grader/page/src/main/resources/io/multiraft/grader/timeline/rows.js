// SPDX-License-Identifier: Apache-2.0
// Decides which events have a row of their own, and folds the others.

/** Fewer folded events than this do not get a row. */
const MIN_FOLD = 4;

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
    const mark = marks.find(({ kind }) => kind === 'config');
    const key = mark && `${run.lanes[lane].group} ${mark.text}`;
    if (mark && !first.has(key)) first.set(key, index);
  });
  return new Set(first.values());
}

export class Rows {
  /**
   * @param run the run
   * @param chain the events that explain the violation
   */
  constructor(run, chain) {
    this.run = run;
    this.chain = chain;
    this.lastSteps = new Set(run.events.flatMap((event, index) => (event.kind === 'step' ? [index] : [])).slice(-LAST_STEPS));
    this.adoptions = firstAdoptions(run);
    const arrivals = run.events.flatMap((event, index) => (run.lanes[event.lane]?.group && run.isArrivalOfCommand(index) ? [index] : []));
    this.arrivals = new Set(arrivals.slice(-LAST_ARRIVALS).flatMap((index) => [run.events[index].cause, index]));
    this.level = 'everything';
    this.hiddenLanes = new Set();
    this.hiddenKinds = new Set();
    this.bucket = '';
    this.opened = new Set(); // events that are shown although they would be folded
    this.update();
  }

  #isShown(index) {
    const event = this.run.events[index];
    if (this.opened.has(index)) return true;
    if (event.kind === 'end') return true;
    if (event.lane !== undefined && this.hiddenLanes.has(event.lane)) return false;
    const message = this.run.messages[event.message];
    if (message && this.hiddenKinds.has(message.method)) return false;
    if (this.bucket !== '' && !this.#concernsBucket(index)) return false;
    if (this.level === 'everything' || this.chain.has(index) || (this.lastSteps.has(index) && this.run.showsSteps)) return true;
    if (this.level === 'changes') return this.run.isEventful(index);
    return this.#isMilestone(event) || this.adoptions.has(index) || this.arrivals.has(index);
  }

  /** Faults, elections and snapshots are shown at all levels, because they structure the run. */
  #isMilestone(event) {
    return (
      event.kind === 'fault' ||
      (event.kind === 'start' && event.cause !== undefined) ||
      (event.marks ?? []).some((mark) => MILESTONES.has(mark.kind))
    );
  }

  #concernsBucket(index) {
    const { marks = [], message, applied = [] } = this.run.events[index];
    const handled = this.run.messages[message];
    const field = new RegExp(`\\bbucket=${this.bucket}\\b`); // the notation of messages and commands
    return marks.some((mark) => mark.buckets?.includes(Number(this.bucket))) || handled?.fields?.bucket === this.bucket || [handled?.text ?? '', ...applied].some((text) => field.test(text));
  }

  /** Computes all rows. Each is an event, or a fold with the events from `from` to `to`. */
  update() {
    this.rows = [];
    this.rowOf = new Int32Array(this.run.events.length);
    for (let index = 0, end; index < this.run.events.length; index = end) {
      end = index + 1;
      if (this.#isShown(index)) {
        this.rows.push({ event: index });
      } else {
        while (end < this.run.events.length && !this.#isShown(end)) end++;
        if (end - index >= MIN_FOLD || this.rows.length === 0) this.rows.push({ from: index, to: end - 1 });
      }
      this.rowOf.fill(this.rows.length - 1, index, end);
    }
  }

  isFolded(index) {
    return this.rows[this.rowOf[index]].event !== index;
  }

  /** Shows an event that is folded. */
  show(index) {
    if (this.isFolded(index)) {
      this.opened.add(index);
      this.update();
    }
  }

  /** Shows the first events of a fold. */
  open(fold, maxEvents = 200) {
    for (let index = fold.from; index <= Math.min(fold.to, fold.from + maxEvents - 1); index++) this.opened.add(index);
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
