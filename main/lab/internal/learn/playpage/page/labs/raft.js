// Raft's picture: the servers with their terms and votes, their logs as notebooks, and the boss's
// requests. It is read from the run's events, and for a Raft that was written for the course also
// from its fields.

/**
 * @typedef {object} RaftServer
 * @property {{Role: string, Term: number, LastIndex: number, CommitIndex: number}} status
 * @property {number[]} log the terms of its entries, by index
 * @property {Set<string>} voters whose votes it has received in its term
 * @property {Map<string, boolean>} [answers] to its request for votes, if it stood in its term
 * @property {Map<string, {next?: number, match?: number}>} peers as it knows them, if it leads
 * @property {string[]} [guessed] the parts that its fields don't tell: see raftplay.State
 * @property {string[]} [commands] those of its entries, by index, if they are known
 * @property {number} [snapshot] the last index in its snapshot
 */

(() => {
  const colours = 8; // of terms: see raft.css

  /** @type {(entry: any) => string | undefined} the number that a command writes */
  function valueOf(entry) {
    if (!entry || typeof entry !== 'object') return undefined;
    if ('Put' in entry) return entry.Put ? String(entry.Value) : '';
    return Object.values(entry).map(valueOf).find(v => v !== undefined);
  }

  /**
   * Replays the events. A leader reports neither its votes nor nextIndex and matchIndex, so these
   * follow from the replies that it has received, by the rules of Figure 2.
   * @param {TraceEvent[]} events
   * @param {SceneNode[]} nodes
   */
  function replay(events, nodes) {
    /** @type {Map<string | undefined, RaftServer>} */
    const servers = new Map();
    for (const { id } of nodes) {
      const status = { Role: 'follower', Term: 0, LastIndex: 0, CommitIndex: 0 };
      servers.set(id, { status, log: [], voters: new Set([id]), peers: new Map() });
    }
    /** @type {Map<string, string | undefined>} by "index/term" */
    const values = new Map();
    /** @type {Map<string | number | undefined, any>} requests by call, and replies by event */
    const said = new Map();
    /** @type {TraceEvent | undefined} */
    let invoked;
    let led = 0; // the latest term that has had a leader

    /** @type {(s: RaftServer, e: TraceEvent, state: any) => void} */
    function change(s, e, state) {
      const id = e.node ?? '';
      if (state.Term !== s.status.Term)
        [s.voters, s.peers, s.answers] = [new Set([id]), new Map(), undefined];
      if (state.Role === 'candidate') s.answers ??= new Map([[id, true]]);
      if (state.Role === 'leader') led = Math.max(led, state.Term);
      s.status = state;
      if (!state.Log) return;
      s.log.length = state.From;
      for (const entry of state.Log) s.log.push(entry.Term);
      const key = `${state.LastIndex}/${state.Term}`;
      if (invoked?.at === e.at && !values.has(key)) values.set(key, valueOf(invoked.state));
    }

    /** @type {(s: RaftServer, to: string, request: any) => void} */
    function send(s, to, { Term, PrevLogIndex, Entries }) {
      if (PrevLogIndex === undefined) return;
      for (const [k, entry] of (Array.isArray(Entries) ? Entries : []).entries())
        if (!session.site.own) // whose indices may count from 0
          values.set(`${PrevLogIndex + 1 + k}/${entry?.Term}`, valueOf(entry));
      if (Term === s.status.Term && s.peers.get(to)?.match === undefined)
        s.peers.set(to, { next: PrevLogIndex + 1 });
    }

    /** @type {(s: RaftServer, from: string, request: any, reply: any) => void} */
    function receive(s, from, request, reply) {
      if (request?.Term !== s.status.Term || !reply) return;
      if (reply.VoteGranted && !request.PreVote) s.voters.add(from);
      if (!reply.Success || request.PrevLogIndex === undefined) return;
      const copied = reply.Match ?? request.PrevLogIndex + (request.Entries?.length ?? 0);
      const match = Math.max(copied, s.peers.get(from)?.match ?? 0);
      s.peers.set(from, { next: match + 1, match });
    }

    /** @type {typeof receive} is told of a reply when it is sent */
    function answer(s, from, request, reply) {
      if (request?.Term === s.status.Term && !request.PreVote && reply?.VoteGranted !== undefined)
        s.answers?.set(from, reply.VoteGranted);
    }

    for (const e of events) {
      const s = servers.get(e.node);
      const call = () => `${e.node} ${e.to} ${e.n}`;
      if (e.kind === 'invoke') invoked = e;
      else if (!s) continue;
      else if (!e.to) {
        if (e.state instanceof Object && 'Role' in e.state) change(s, e, e.state);
      } else if (e.kind === 'sent') {
        said.set(call(), e.says);
        send(s, e.to, e.says ?? {});
      } else if (e.kind === 'replied') {
        said.set(e.seq, e.says);
        answer(s, e.to, said.get(call()), e.says);
      } else if (e.kind === 'returned') receive(s, e.to, said.get(call()), said.get(e.cause));
    }
    for (const { id, facts } of nodes) {
      const s = servers.get(id);
      if (!s || !facts) continue;
      believe(s, facts, nodes.filter(n => n.id !== id));
      const voters = nodes.filter(n => n.facts?.term === facts.term && backs(n, id));
      s.voters = new Set(voters.map(n => n.id));
    }
    return { servers, values, led };
  }

  /** @type {(voter: SceneNode, id: string) => boolean} whether its fields hold that vote */
  const backs = ({ facts }, id) =>
    id === 'raft/' + facts.votedFor && !facts.guessed?.includes('votedFor');

  /**
   * Replaces what the events suggest by what a server's fields hold.
   * @param {RaftServer} s
   * @param {any} facts a raftplay.State
   * @param {SceneNode[]} peers
   */
  function believe(s, { term, log, commit, next, match, guessed = [], commands, snapshot },
    peers) {
    s.log = [0, ...(log ?? [])];
    s.status = { ...s.status, Term: term, LastIndex: s.log.length - 1, CommitIndex: commit };
    Object.assign(s, { guessed, commands, snapshot });
    for (const { id } of peers) {
      const k = Number(id.split('/')[1]);
      s.peers.set(id, { next: next?.[k], match: match?.[k] });
    }
  }

  /** @type {(term: number) => string} */
  const colourOf = term => (term > 0 ? 'term' + (((term - 1) % colours) + 1) : 'term0');

  /** @type {(s: RaftServer, node: SceneNode, all: number) => Child[]} */
  function votes({ status, voters }, node, all) {
    const wins = status.Role === 'leader' && voters.size > all / 2;
    if (!voters.size || !node.tone || (status.Role !== 'candidate' && !wins)) return [];
    const label = say('play.raft.votes', { n: voters.size, all });
    const boxes = Array.from({ length: all }, (_, k) =>
      h('i', { class: k < voters.size ? colourOf(status.Term) : null }),
    );
    return [h('span', { class: 'votes', role: 'img', 'aria-label': label, title: label }, boxes)];
  }

  /** @type {(events: TraceEvent[]) => HTMLElement[]} the latest requests, with their answers */
  function requests(events) {
    /** @type {Map<string | undefined, Slip & {node?: string}>} each has a client of its own */
    const all = new Map();
    // A request's ID counts the user's reads and writes from 1.
    const asked = session.frame.actions.filter(a => a.op === 'put' || a.op === 'get');
    for (const { kind, node, state } of events) {
      if (kind === 'invoke') {
        const action = asked[/** @type {{ID: number}} */ (state).ID - 1];
        if (action) all.set(node, { node: action.node, op: action.op, value: valueOf(state) });
      } else if (kind === 'return') {
        const slip = all.get(node);
        if (slip) slip.done = true;
        if (slip?.op === 'get') slip.value = String(state);
      }
    }
    return [...all.values()].slice(-3).map(s => slips.paper(s, told('play.raft.slip.' + s.op, s)));
  }

  /** @typedef {RaftServer & {node: SceneNode}} Colleague */
  /**
   * @typedef {object} Columns beside the notebooks
   * @property {string} look a class for the table
   * @property {string} title
   * @property {Record<string, Child[]>} heads by the class of the cells
   * @property {(s: Colleague) => Child[]} cells
   */

  /** @type {(leader: Colleague | undefined, all: number) => Columns} how far each has copied */
  function progress(leader, all) {
    // The page forgets old messages. If it has the election's, it has all that followed.
    const unanswered = leader && !leader.guessed && leader.voters.size > all / 2 ? 0 : '?';
    /** @type {(name: string) => Child[]} */
    const head = name => [
      h('b', { title: say('play.raft.means.' + name) }, say('play.raft.column.' + name)),
      name + 'Index'];
    return {
      look: leader ? 'led' : 'idle',
      title: leader ? told('play.raft.indexes', { node: leader.node.id }) : '',
      heads: { 'next-index': head('next'), 'match-index': head('match') },
      cells(s) {
        const peer = leader?.peers.get(s.node.id);
        return peer ? [String(peer.next ?? '?'), String(peer.match ?? unanswered)] : [];
      },
    };
  }

  /** @type {(candidate: Colleague) => Columns} what the voters compare (§5.4.1), and the votes */
  function election(candidate) {
    /** @type {(s: Colleague) => number[]} the term and the index of its last entry */
    const end = ({ log, status }) => [log[status.LastIndex] ?? 0, status.LastIndex];
    const [term, index] = end(candidate);
    /** @type {(n: number, ahead: boolean) => HTMLElement} */
    const number = (n, ahead) => ahead
      ? h('mark', { title: told('play.raft.ahead', { node: candidate.node.id }) }, String(n))
      : h('span', {}, String(n));
    /** @type {(name: string) => Child[]} */
    const head = name =>
      [h('b', {}, say('play.raft.column.last')), say('play.raft.column.' + name)];
    return {
      look: 'election',
      title: told('play.raft.stands', { node: candidate.node.id }),
      heads: { 'last-term': head('term'), 'last-line': head('line'),
        vote: [say('play.raft.column.vote')] },
      cells(s) {
        const [[ownTerm, ownIndex], granted] = [end(s), candidate.answers?.get(s.node.id)];
        const vote = granted ? 'yes' : 'no';
        const named = { class: vote, role: 'img', 'aria-label': say('play.raft.vote.' + vote) };
        return [number(ownTerm, ownTerm > term),
          number(ownIndex, ownTerm === term && ownIndex > index),
          granted === undefined ? '' : h('b', named, granted ? '✓' : '✗')];
      },
    };
  }

  /**
   * @param {ReturnType<typeof replay>} run
   * @param {SceneNode[]} nodes
   * @param {number} room how many lines fit
   */
  function notebooks({ servers, values, led }, nodes, room) {
    const all = nodes.flatMap(node => {
      const s = servers.get(node.id);
      return s ? [{ node, ...s }] : [];
    });
    const leaders = all.filter(s => s.node.tone === 'lead');
    leaders.sort((a, b) => b.status.Term - a.status.Term);
    // A scene selects a deposed leader to act on it, and not to show how it sees the others.
    const asked = leaders.find(s => s.node.id === session.selected && !scene.current());
    const leader = asked ?? leaders.at(0);
    // The events of the user's own Raft don't tell for sure how its logs end.
    const [candidate] = all
      .filter(s => s.answers && s.status.Term > led && !session.site.own && !asked)
      .filter(s => s.node.state === 'up' && !cast.moods(s.node).includes('away'))
      .sort((a, b) => b.status.Term - a.status.Term);
    const columns = candidate ? election(candidate) : progress(leader, all.length);
    const names = Object.keys(columns.heads);
    const first = Math.max(1, ...all.map(s => s.status.LastIndex + 2 - room));
    const indexes = Array.from({ length: room }, (_, k) => first + k);

    /** @type {(s: RaftServer, index: number) => number | undefined} */
    const termAt = (s, index) => (index <= s.status.LastIndex ? s.log[index] : undefined);
    const culprit = session.frame.verdict.check === 'Leader Completeness' && leaders.at(0);

    /** @type {(s: RaftServer, index: number) => Child} */
    function entry(s, index) {
      const [term, last] = [termAt(s, index), s.status.LastIndex];
      if (index <= (s.snapshot ?? 0))
        return h('small', { title: say('play.store.covers', { index: s.snapshot }) }, '▪');
      if (term === undefined) {
        const behind = index === first && last > 0 && last < first - 1;
        return behind ? h('small', { title: say('play.raft.ends', { last }) }, '←' + last) : '';
      }
      const state = index <= s.status.CommitIndex ? 'committed' : 'pencil';
      const doubt = s.guessed?.some(part => part === 'log' || part === 'commit') ? '?' : '';
      const value = (s.commands?.[index] ?? values.get(`${index}/${term}`) ?? '') + doubt || '·';
      return h('span', {
        class: `entry ${state} ${colourOf(term)} ${value.length > 2 ? 'long' : ''}`,
        title: say('play.raft.entry.' + state, { index, term }),
      }, value);
    }

    /** @type {(s: RaftServer, index: number, next?: number) => HTMLElement} */
    function line(s, index, next) {
      const term = termAt(s, index);
      const lost = s === culprit &&
        all.some(other => index <= other.status.CommitIndex && termAt(other, index) !== term);
      return h('td', {
        class: `line ${colourOf(term ?? 0)} ${index === next ? 'next' : ''} ${lost ? 'lost' : ''}`,
        'data-term': index > (s.snapshot ?? 0) ? term : null,
        title: lost ? say('play.raft.lacks', { index }) : null,
      }, entry(s, index) || (lost ? '✗' : ''));
    }

    const rows = all.map(s => {
      const peer = candidate ? undefined : leader?.peers.get(s.node.id);
      const cells = columns.cells(s);
      return h(
        'tr',
        { class: s.node.state, 'data-key': s.node.id },
        h('th', { scope: 'row' }, cast.label(s.node, s.guessed?.includes('log') ? '?' : '')),
        indexes.map(index => line(s, index, peer?.next)),
        names.map((name, k) => h('td', { class: 'index' }, h('span', { class: name }, cells[k]))),
      );
    });
    /** @type {(more: Attributes, ...children: Child[]) => HTMLElement} */
    const head = (more, ...children) => h('th', { scope: 'col', ...more }, children);
    return h(
      'table',
      { class: columns.look },
      h('tr', { class: 'over' }, head({ colspan: room + 1 }, say('play.raft.notebooks')),
        head({ colspan: names.length, class: 'index' }, columns.title)),
      h('tr', {}, h('td'), indexes.map(index => head({}, String(index))),
        names.map(name => head({ class: 'index', 'data-column': name }, ...columns.heads[name]))),
      rows,
    );
  }

  pictures.raft = {
    // The user's code knows its servers by number, and so do the lines that it prints.
    cast: node => (node.facts ? { name: node.id } : undefined),
    reword(usual, { LastLogIndex: index, LastLogTerm: term }) {
      if (usual.key !== 'chat.raft.vote' || !index || session.site.own) return usual;
      return { key: 'play.raft.asks', args: { ...usual.args, index, term } };
    },
    mount(host) {
      const books = h('div', { class: 'notebooks' });
      const orders = h('div', { class: 'orders' });
      const boss =
        h('span', { class: 'whom' }, cast.face('client/0'), h('b', {}, cast.boss().name));
      const signs = legend({ pencil: 'entry pencil term1', committed: 'entry committed term1',
        term: h('b', { class: 'term term1' }, '1') });
      host.append(stage.ring(session.frame.nodes),
        h('div', { class: 'desk' }, h('div', { class: 'boss' }, boss, orders), books, signs));
      const differs = watcher();

      return ({ nodes }) => {
        const { events, selected } = session;
        const room = books.clientWidth < 420 ? 4 : 6;
        const facts = JSON.stringify(nodes.map(n => [n.facts, cast.moods(n)]));
        if (!differs(events.at(-1), selected, scene.current(), room, facts)) return;
        const run = replay(events, nodes);
        for (const node of nodes) {
          const [s, { badge, note }] = [run.servers.get(node.id), stage.seat(node.id)];
          if (!s) continue;
          const term = s.status.Term;
          write(badge, term + (s.guessed?.includes('term') ? '?' : ''));
          const title = say('play.raft.term', { term });
          update(badge, { class: 'badge ' + colourOf(term), title });
          refill(note, ...votes(s, node, nodes.length));
        }
        refill(orders, ...requests(events));
        refill(books, notebooks(run, nodes, room));
      };
    },
  };
})();
