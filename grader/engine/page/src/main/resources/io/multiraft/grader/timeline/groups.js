// SPDX-License-Identifier: Apache-2.0
// In labs 3 and 4, the servers of a group share one lane until the reader or the story opens it.

/** @typedef {{name: string, role: string, lanes: number[], group?: string}} Column */

const CONFIG_GROUP = 'cfg';
const ABOUT_REPLICAS = [
  'DETERMINISM',
  'STATE_MACHINE_SAFETY',
  'ELECTION_SAFETY',
  'LOG_MATCHING',
  'LEADER_COMPLETENESS',
  'VOTE_ONCE',
  'APPLY_ORDER',
  'MONOTONICITY',
];
/** These marks are about the group as a whole, although a message of Raft causes them. */
const MARKS_OF_GROUP = ['apply', 'leader', 'bucket'];

export class Groups {
  /**
   * @param {import('./run.js').Run} run
   * @param {{step?: string, property?: string}} heading
   */
  constructor(run, heading) {
    this.run = run;
    /** @type {{name: string, role: string, group?: string}[]} */
    const lanes = run.lanes;
    const names = lanes.map(({ name, role, group }) => {
      const isConfigServer = /^cfg\d+$/.test(name) || (heading.step?.startsWith('3') && role === 'server');
      return group ?? (isConfigServer ? CONFIG_GROUP : undefined);
    });
    /** The group of each lane; undefined for a node that is alone. */
    this.groupOf = names.map((name) => (names.indexOf(name) < names.lastIndexOf(name) ? name : undefined));
    this.opened = new Set(this.groupOf.filter((group) => group && this.#needsServers(group, heading.property ?? '')));
  }

  /**
   * Whether the marked events make sense only with the single servers of a group.
   *
   * @param {string} group
   * @param {string} property
   */
  #needsServers(group, property) {
    const { run } = this;
    /** @type {number[]} */
    const all = run.keyEvents;
    const marked = all.filter((index) => this.groupOf[run.events[index].lane] === group);
    const concernsOneReplica = (/** @type {number} */ index) => {
      /** @type {{kind: string}[]} */
      const marks = run.events[index].marks ?? [];
      return run.events[index].appliedBefore || marks.some(({ kind }) => kind === 'snapshot' || kind === 'restart');
    };
    return marked.some(
      (index) => ABOUT_REPLICAS.includes(property) || concernsOneReplica(index) || run.events[index].isDeposed,
    );
  }

  /**
   * The lanes of the group of a node, or only its own.
   *
   * @param {number} lane
   */
  membersOf(lane) {
    const own = this.groupOf[lane];
    return own ? this.groupOf.flatMap((group, other) => (group === own ? [other] : [])) : [lane];
  }

  /** @param {number} lane */
  isClosed(lane) {
    return this.groupOf[lane] !== undefined && !this.opened.has(this.groupOf[lane]);
  }

  /** @param {string} group */
  toggle(group) {
    if (!this.opened.delete(group)) this.opened.add(group);
  }

  /**
   * One column for each closed group, and one for each other node.
   *
   * @param {number[]} lanes in their order
   * @returns {Column[]}
   */
  columns(lanes) {
    return lanes.flatMap((lane) => {
      const { name, role } = this.run.lanes[lane];
      const group = this.groupOf[lane];
      if (!this.isClosed(lane)) return [{ name, role, group, lanes: [lane] }];
      const members = this.membersOf(lane);
      return members[0] === lane ? [{ name: group, role, group, lanes: members }] : [];
    });
  }

  /**
   * Whether an event only replicates within a closed group, so that it needs no row.
   *
   * @param {number} index
   */
  isInternal(index) {
    const event = this.run.events[index];
    if (!this.isClosed(event.lane) || event.kind === 'start' || this.run.keyEvents.includes(index)) return false;
    if (this.run.serviceMessagesOf(index).length) return false;
    if (event.appliedBefore) return true;
    const message = this.run.messages[event.message];
    /** @type {{kind: string}[]} */
    const marks = event.marks ?? [];
    const isOfRaft = message
      ? this.groupOf[message.from] === this.groupOf[event.lane]
      : event.kind === 'timer' && this.run.sentIn.has(index);
    return isOfRaft && !event.prints && !marks.some(({ kind }) => MARKS_OF_GROUP.includes(kind));
  }

  /** The lanes that take no part in the marked events, neither themselves nor through their group. */
  bystanders() {
    const { run } = this;
    /** @type {number[]} */
    const marked = run.keyEvents;
    const involved = marked.flatMap((index) => [
      run.events[index].lane,
      run.messages[run.events[index].message]?.from,
      ...run
        .serviceMessagesOf(index)
        .filter((/** @type {object} */ message) => !run.isAside(message))
        .map((/** @type {{to: number}} */ message) => message.to),
    ]);
    const shown = new Set(involved.flatMap((lane) => this.membersOf(lane)));
    return marked.length ? [...this.groupOf.keys()].filter((lane) => !shown.has(lane)) : [];
  }
}
