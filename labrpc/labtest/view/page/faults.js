// The faults of a run: their words, when they are active, and which links they cut.

/**
 * @typedef {object} Period a fault, or an outage of a node: see pageBand in pagebands.go
 * @property {number} From
 * @property {number} To
 * @property {number} fromRow
 * @property {number} toRow
 * @property {string} Text
 * @property {boolean} Down
 * @property {number[] | null} Lanes
 * @property {string} label
 * @property {string} start
 * @property {string} end
 * @property {string} [kind]
 * @property {string[]} [nodes]
 * @property {string[][]} [groups]
 * @property {string[]} [senders]
 * @property {string[]} [receivers]
 */

const faults = (() => {
  /** @type {Period[]} */
  const periods = run.bands;
  const all = periods.filter(period => !period.Down);
  const byNotation = new Map(all.map(fault => [fault.Text, fault]));

  /**
   * Returns the fault that an event begins or ends, if there is one.
   * @param {number} i
   */
  function changeAt(i) {
    // A fault that the scenario causes itself is recorded as an annotation.
    const kind = run.isShown(i) ? run.text(i) : 'fault ' + run.kind(i);
    const begins = kind === 'fault began';
    if (!begins && kind !== 'fault ended') return undefined;
    const fault = byNotation.get(run.isShown(i) ? run.state(i) : run.text(i));
    return fault && { fault, begins, text: begins ? fault.start : fault.end };
  }

  /** @type {(i: number) => Period[]} the faults in effect after an event, the oldest first */
  const activeAt = i => all.filter(fault => fault.fromRow <= i && i < fault.toRow);

  /** Divides the run at each event that begins or ends a fault, and omits the calm stretches. */
  function stretches() {
    const changes = new Set(all.flatMap(fault => [fault.fromRow, fault.toRow]));
    const rows = [...changes].sort((a, b) => a - b);
    const found = [];
    /** @type {Period[]} */
    let active = [];
    let begun = 0; // The faults are in the order in which they begin.
    for (const [k, row] of rows.entries()) {
      const begunBefore = begun;
      while (all[begun]?.fromRow === row) begun++;
      active = active.concat(all.slice(begunBefore, begun)).filter(fault => row < fault.toRow);
      if (active.length) found.push({ fromRow: row, toRow: rows[k + 1], active });
    }
    return found;
  }

  /** @type {(patterns: string[] | undefined, name: string) => boolean} see fault.Among */
  const isAmong = (patterns, name) =>
    (patterns ?? []).some(p => (p.endsWith('*') ? name.startsWith(p.slice(0, -1)) : p === name));

  /** @type {(fault: Period, from: string, to: string) => boolean} for the names of two nodes */
  function cuts(fault, from, to) {
    if (from === to) return false;
    if (fault.kind === 'isolate') return isAmong(fault.nodes, from) || isAmong(fault.nodes, to);
    if (fault.kind === 'cut') return isAmong(fault.senders, from) && isAmong(fault.receivers, to);
    // A node that is in no group of a partition hears everybody.
    const ofSender = (fault.groups ?? []).filter(group => isAmong(group, from));
    const ofReceiver = (fault.groups ?? []).filter(group => isAmong(group, to));
    const shareGroup = ofSender.some(group => ofReceiver.includes(group));
    return ofSender.length > 0 && ofReceiver.length > 0 && !shareGroup;
  }

  /** @type {(fault: Period) => boolean} whether an outage of its nodes shows the fault anyway */
  const stopsNodes = fault => ['crash', 'restart', 'pause'].includes(fault.kind ?? '');

  /**
   * Returns the lanes to shade. Of a partition, those are the smaller sides. A fault of single
   * links shades none, or a few such faults would cover the whole diagram.
   * @param {Period} period
   */
  function shadedLanes(period) {
    if (stopsNodes(period) || (period.senders && period.kind !== 'lie')) return [];
    const members = period.groups?.flat() ?? [];
    if (new Set(members).size < members.length) return []; // Groups that overlap are no sides.
    const largest = period.groups?.toSorted((a, b) => b.length - a.length)[0];
    return (period.Lanes ?? []).filter(lane => !isAmong(largest, run.lanes[lane]));
  }

  return { all, changeAt, activeAt, stretches, cuts, stopsNodes, shadedLanes };
})();
