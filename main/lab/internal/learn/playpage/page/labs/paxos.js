// Paxos's picture: each server's promise, and its minutes with the proposal that it has accepted
// for each item. It is read from the servers' reports.

(() => {
  const { slip, phase } = agreement;
  const room = 3; // items

  /** @typedef {{Round: number, Proposer: number}} Ballot */
  /** @typedef {{Slot: number, Ballot: Ballot, Value: Wish}} Vote */

  /** @type {(b: Ballot) => string} */
  const numberOf = b => `${b.Round}.${b.Proposer}`;

  /** @param {SceneNode[]} nodes the servers */
  function replay(nodes) {
    /** @type {Map<string | undefined, {promised: string, votes: Vote[], executed: number}>} */
    const servers = new Map(nodes.map(n => [n.id, { promised: '', votes: [], executed: 0 }]));
    /** @type {Map<string, Set<string | undefined>>} who has ever accepted a proposal */
    const backers = new Map();
    /** @type {Set<number>} */
    const chosen = new Set();
    agreement.replay((e, report) => {
      const s = servers.get(e.node);
      if (!s || e.kind !== 'report') return;
      if (e.text === 'Promised') s.promised = numberOf(report.Ballot);
      if (e.text === 'Started') {
        [s.promised, s.executed] = [numberOf(report.Promised), report.Slot];
      }
      if (e.text === 'Snapshotted') s.executed = Math.max(s.executed, report.Snapshot.Slot);
      if (e.text === 'Learned') s.executed = report.Slot + 1;
      if (e.text !== 'Voted') return;
      s.votes[report.Slot] = report;
      const proposal = JSON.stringify(report);
      const all = (backers.get(proposal) ?? new Set()).add(e.node);
      backers.set(proposal, all);
      if (all.size > nodes.length / 2) chosen.add(report.Slot);
    });
    return { servers, chosen };
  }

  /** @type {(vote: Vote | undefined, executed: boolean) => Child} */
  function entry(vote, executed) {
    if (!vote) return executed ? slip('final', '…') : ''; // it is in a snapshot
    const lie = agreement.isForged(vote.Value.Op.Value) ? 'lie' : '';
    return slip(`${executed ? 'final' : 'pencil'} ${lie}`,
      h('span', {}, agreement.wordsFor(vote.Value)), h('small', {}, numberOf(vote.Ballot)));
  }

  function board() {
    const nodes = session.frame.nodes.filter(n => !n.client);
    const { servers, chosen } = replay(nodes);
    const first = Math.max(0, ...[...servers.values()].map(s => s.votes.length - room));
    const slots = Array.from({ length: room }, (_, k) => first + k);
    const rows = [...servers].map(([id = '', { promised, votes, executed }]) => {
      write(stage.seat(id).badge, promised);
      return h('tr', { 'data-key': id }, agreement.rowHead(id),
        h('td', {}, h('b', { class: 'ballot' }, promised)),
        slots.map(slot => h('td', { class: 'item' }, entry(votes[slot], slot < executed))));
    });
    const known = Math.max(...[...servers.values()].map(s => s.executed));
    const heads = slots.map(slot =>
      h('th', { scope: 'col' }, say('play.paxos.item', { slot }),
        h('b', { class: slot < known ? 'chosen' : 'chosen unawares' },
          chosen.has(slot) ? say('play.paxos.chosen') : '')));
    const promise = h('th', { scope: 'col' }, say('play.paxos.promised'));
    return [
      h('h3', {}, say('play.paxos.minutes')),
      h('table', {}, h('tr', {}, h('td'), promise, heads), rows),
    ];
  }

  const signs = () => ({ pencil: 'slip pencil', final: 'slip final', lie: 'slip lie',
    prepare: phase(1), accept: phase(2) });

  pictures.paxos = {
    mount: agreement.mount(signs, board),
    tones: agreement.tones,
    mark: agreement.mark({ Prepare: 1, Promise: 1, Accept: 2, Accepted: 2 }),
    reword(usual, says) {
      if (usual.key === 'chat.paxos.beat') return { key: 'play.paxos.beat', args: says };
      /** @type {Vote | undefined} */
      const vote = usual.key === 'chat.paxos.promise' ? says.Votes?.at(-1) : undefined;
      if (!vote?.Value) return agreement.reword(usual, says);
      const what = agreement.wordsFor(vote.Value);
      return { key: 'play.paxos.promise', args: { ...usual.args, slot: String(vote.Slot), what } };
    },
  };
})();
