// Chooses the lanes that are in view. A run often has more nodes and clients than the diagram has
// room for. The others follow below, where the reader can scroll to them.

const laneRows = (() => {
  // The heights of a lane, in pixels. Lanes get lower than is comfortable only to keep the
  // servers, one client and the subjects of the selected event in view.
  const lowest = 14;
  const comfortable = 44;
  const highest = 110;

  /** @type {(lane: number) => boolean} */
  const isServer = lane => !run.lanes[lane].startsWith('client');

  /** @type {(i: number) => number[]} the lanes that an event, or its violation, is about */
  function subjects(i) {
    const own = run.isMessage(i) ? run.ends(i) : [run.lane[i]];
    const concerned = i === run.broke ? run.concerned : [];
    return [...own, ...concerned].filter(lane => lane >= 0);
  }

  /** @type {(i: number) => number[]} for each lane, how many events away its nearest event is */
  function distancesFrom(i) {
    const distances = run.lanes.map(() => run.n);
    for (let j = run.first; j < run.n; j++) {
      const lane = run.lane[j];
      if (lane >= 0) distances[lane] = Math.min(distances[lane], Math.abs(j - i));
    }
    return distances;
  }

  /**
   * Returns the order and the height of the lanes.
   * @param {number[]} lanes those that the reader has not hidden, in ascending order
   * @param {number} i the selected event
   * @param {number} room the height that is in view, in pixels
   */
  function arrange(lanes, i, room) {
    const distances = distancesFrom(i);
    const nearest = lanes.toSorted((a, b) => distances[a] - distances[b]);
    const shownSubjects = subjects(i).filter(lane => lanes.includes(lane));
    const nearestClient = nearest.filter(lane => !isServer(lane)).slice(0, 1);
    const needed = new Set([...shownSubjects, ...nearest.filter(isServer), ...nearestClient]);
    const byPriority = [...new Set([...needed, ...nearest])];

    const wanted = Math.max(needed.size, Math.floor(room / comfortable));
    const count = Math.max(1, Math.min(wanted, lanes.length, Math.floor(room / lowest)));
    const inView = new Set(byPriority.slice(0, count));
    return {
      order: [...lanes.filter(l => inView.has(l)), ...lanes.filter(l => !inView.has(l))],
      height: Math.max(lowest, Math.min(highest, room / count)),
    };
  }

  return { arrange, subjects };
})();
