// The protocols of agreement: what each replica has accepted and decided, by slot, sequence
// number, epoch or battle, in the words of the protocol's paper.
lenses.push(
  (() => {
    const ballot = b => b.Round + '.' + b.Proposer,
      zxid = z => z.Epoch + '.' + z.Counter,
      order = o => (o === 'ATTACK' ? 'A' : o === 'RETREAT' ? 'R' : o.replace('order ', ''));
    const request = q =>
      !q || !q.N ? 'a no-op' : q.Op.Read ? `read ${q.Op.Key}` : `write ${q.Op.Key}=${q.Op.Value}`;

    // A chain makes blocks final all the time, which is worth telling only after a pause.
    const paused = (last, next) => (next > last + 1 ? [`, the first since ${last}`, 1] : ['', 0]);

    // Each protocol has facts, the columns of the table, and a function for each kind of report.
    // That changes the replica r and returns what to say about it, and how much it matters: of 1,
    // only the first replica to do so is in the story. A cell has a text, and a colour for what
    // replicas must agree on.
    const protocols = {
      paxos: {
        name: 'Slots',
        facts: ['promised', 'executed'],
        position: 'slot',
        about: 'view.cells.slots',
        Started(r, s) {
          r.plays('follower', s.Promised.Round ? 'ballot ' + ballot(s.Promised) : '');
          r.facts = { promised: ballot(s.Promised), executed: s.Slot - 1 };
          return s.Promised.Round ? [`has promised ballot ${ballot(s.Promised)}`] : [''];
        },
        Began(r, s) {
          r.plays('candidate', 'ballot ' + ballot(s.Ballot));
          return [`begins ballot ${ballot(s.Ballot)}`, 1];
        },
        Leads(r, s) {
          r.plays('leader', 'ballot ' + ballot(s.Ballot));
          return [`leads ballot ${ballot(s.Ballot)}`, 2];
        },
        Promised(r, s) {
          r.plays('follower', 'ballot ' + ballot(s.Ballot));
          r.facts.promised = ballot(s.Ballot);
          return [`promises ballot ${ballot(s.Ballot)}`];
        },
        Proposed: (r, s) => [
          `proposes ${request(s.Value)} in slot ${s.Slot} with ballot ${ballot(s.Ballot)}`,
        ],
        Voted(r, s) {
          r.put(s.Slot, ballot(s.Ballot), request(s.Value));
          return [
            `accepts ${request(s.Value)} in slot ${s.Slot} with ballot ${ballot(s.Ballot)}`,
          ];
        },
        Learned(r, s) {
          r.facts.executed = s.Slot;
          r.decide(s.Slot, request(s.Value));
          return [`executes slot ${s.Slot}: ${request(s.Value)}`];
        },
        Snapshotted(r, s) {
          r.facts.executed = s.Snapshot.Slot - 1;
          return [`has a snapshot up to slot ${s.Snapshot.Slot - 1}`, s.Installed ? 1 : 0];
        },
      },
      zab: {
        name: 'Epochs',
        facts: ['accepted epoch', 'current epoch'],
        position: 'zxid',
        about: 'view.cells.epochs',
        Recovered(r, s) {
          r.plays('follower', 'epoch ' + s.CurrentEpoch);
          r.facts = { 'accepted epoch': s.AcceptedEpoch, 'current epoch': s.CurrentEpoch };
          return [s.AcceptedEpoch ? `has promised epoch ${s.AcceptedEpoch}` : ''];
        },
        Promised(r, s) {
          r.plays('follower', 'epoch ' + s.Epoch);
          r.facts['accepted epoch'] = s.Epoch;
          return [`promises epoch ${s.Epoch}`];
        },
        Established(r, s) {
          r.plays('leader', 'epoch ' + s.Epoch);
          return [`leads epoch ${s.Epoch}, after ${zxid(s.Last)}`, 2];
        },
        Synchronized(r, s) {
          r.facts['current epoch'] = s.Epoch;
          return [`has the history of epoch ${s.Epoch} (${s.How})`, s.How === 'DIFF' ? 0 : 1];
        },
        Installed: (r, s) => [`installs a snapshot up to ${zxid(s.Snapshot.Last)}`, 1],
        Broadcast(r, s) {
          r.put(zxid(s.Txn.Zxid), '·', request(s.Txn.Request));
          return [`proposes ${zxid(s.Txn.Zxid)}: ${request(s.Txn.Request)}`];
        },
        Delivered(r, s) {
          r.decide(zxid(s.Txn.Zxid), request(s.Txn.Request), '✓');
          return [`delivers ${zxid(s.Txn.Zxid)}: ${request(s.Txn.Request)}`];
        },
      },
      pbft: {
        name: 'Views',
        facts: ['view', 'stable checkpoint'],
        position: 'sequence number',
        about: 'view.cells.views',
        roles: ['view.sign.primary', 'view.sign.view-change', 'view.sign.backup'],
        begin(r) {
          r.facts.view = 0;
          r.plays(r.number === 0 ? 'leader' : 'follower', 'view 0');
        },
        Prepared(r, s) {
          r.put(s.Seq, 'p', s.Digest);
          return [`request ${s.Seq}, ${s.Digest}, has prepared in view ${s.View}`];
        },
        Committed(r, s) {
          r.put(s.Seq, 'c', s.Digest);
          return [`request ${s.Seq}, ${s.Digest}, has committed in view ${s.View}`];
        },
        Executed(r, s) {
          r.decide(s.Seq, s.Digest, '✓');
          return [`executes request ${s.Seq}, ${s.Digest}`];
        },
        Stable(r, s) {
          r.facts['stable checkpoint'] = s.Certificate.Seq;
          return [
            `checkpoint ${s.Certificate.Seq} is stable: ${s.Certificate.Proof.length} signatures`,
          ];
        },
        Suspected(r, s) {
          r.plays('candidate', 'view ' + s.View);
          r.facts.view = s.View + ' wanted';
          return [`suspects the primary, and wants view ${s.View}`, 1];
        },
        Entered(r, s) {
          const view = s.NewView.View;
          r.plays(r.number === view % r.replicas ? 'leader' : 'follower', 'view ' + view);
          r.facts.view = view;
          return [`enters view ${view}: ${(s.NewView.V || []).length} votes for it`, 1];
        },
      },
      streamlet: {
        name: 'Blocks',
        facts: ['epoch', 'final'],
        position: 'block',
        about: 'view.cells.blocks',
        Voted(r, s) {
          r.facts.epoch = s.Epoch;
          r.put(s.Length, s.Epoch + '?', s.Block);
          return [`votes for block ${s.Block} of epoch ${s.Epoch}, number ${s.Length}`];
        },
        Notarized(r, s) {
          r.put(s.Length, s.Epoch, s.Block);
          return [`block ${s.Block} of epoch ${s.Epoch} is notarized`];
        },
        Finalized(r, s) {
          const [since, weight] = paused(r.finalized, s.Epoch);
          r.facts.final = s.Length;
          r.finalized = s.Epoch;
          s.Blocks.forEach((b, k) => r.decide(s.Length - s.Blocks.length + 1 + k, b));
          return [`block ${s.Length} is final, of epoch ${s.Epoch}${since}`, weight];
        },
      },
      stake: {
        name: 'Checkpoints',
        facts: ['head', 'slot', 'justified', 'final'],
        position: 'epoch',
        about: 'view.cells.checkpoints',
        Added(r, s) {
          r.facts.slot = s.Block.Slot;
          return [
            `has block ${s.ID} of slot ${s.Block.Slot}, with ${(s.Block.Votes || []).length} votes`,
          ];
        },
        Refused: (r, s) => [`refuses a block of slot ${s.Block.Slot}: ${s.Reason}`, 1],
        Voted(r, s) {
          const { Source, Target } = s.Vote.Link;
          r.put(Target.Epoch, 'v', Target.Block);
          return [`votes for ${Source.Epoch} → ${Target.Epoch}, ${Target.Block}`];
        },
        Justified(r, s) {
          const { Source, Target } = s.Link;
          r.facts.justified = Target.Epoch;
          r.put(Target.Epoch, 'j', Target.Block);
          return [
            `supermajority link ${Source.Epoch} → ${Target.Epoch} justifies ${Target.Block}`,
          ];
        },
        Head(r, s) {
          r.facts.head = s.Block;
          return [`follows ${s.Block}`];
        },
        Finalized(r, s) {
          const { Epoch, Block } = s.Checkpoint;
          const [since, weight] = paused(r.facts.final, Epoch);
          r.facts.final = Epoch;
          r.decide(Epoch, Block, '✓');
          return [`checkpoint ${Epoch}, ${Block}, is final${since}`, weight];
        },
        Guilty: (r, s) => [`has proof that validator ${s.Evidence.A.Validator} lies`, 2],
      },
      general: {
        name: 'Battles',
        facts: ['battle'],
        position: 'battle',
        about: 'view.cells.battles',
        Ordered(r, s) {
          r.facts.battle = s.Battle;
          r.decide(s.Battle, s.Order, order(s.Order));
          return [`commands battle ${s.Battle} and orders ${s.Order}`, 1];
        },
        Decided(r, s) {
          r.facts.battle = s.Battle;
          r.put(s.Battle, order(s.Order), s.Order);
          return [`obeys ${s.Order} in battle ${s.Battle}`];
        },
      },
    };
    const protocol = run.lanes.map(name => protocols[name.split('/')[0]]).find(p => p);
    const handler = i =>
      protocol && run.kind(i) === 'report' && run.lane[i] >= 0 && protocol[run.text(i)];
    const lanes = protocol && statesOf((s, i) => typeof handler(i) === 'function');
    if (!lanes) return { name: 'Agreement', sees: () => false };

    const blank = lane => ({
      number: parseInt(run.lanes[lane].split('/')[1], 10),
      replicas: lanes.filter((list, l) => list.length && !run.lanes[l].endsWith("'")).length,
      role: '',
      label: '',
      facts: {},
      cells: new Map(),
      plays(role, label) {
        this.role = role;
        this.label = label;
      },
      put(position, text, value) {
        const old = this.cells.get(position);
        if (!old || !old.decided || old.value !== value)
          this.cells.set(position, { text, value, decided: false });
      },
      decide(position, value, text) {
        const old = this.cells.get(position) || { text: '✓' };
        this.cells.set(position, { text: text || old.text, value, decided: true });
      },
    });
    const replica = lane => {
      const r = blank(lane);
      if (protocol.begin) protocol.begin(r);
      return r;
    };
    const apply = (r, i) => handler(i)(r, run.state(i));
    const said = i => apply(replica(run.lane[i]), i)[0];

    const room = () =>
      Math.max(
        6,
        Math.min(30, Math.floor((document.getElementById('lens').clientWidth - 330) / 36)),
      );
    const byNumber = (a, b) =>
      String(a).localeCompare(String(b), 'en', { numeric: true, sensitivity: 'base' });
    return {
      name: protocol.name,
      sees: () => true,
      segments: lane => {
        const out = [],
          r = replica(lane);
        for (const i of lanes[lane]) {
          apply(r, i);
          const { role, label } = r;
          if (role) out.push({ i, color: '--' + role, label, strong: role === 'leader' });
        }
        return out;
      },
      story: () => {
        const seen = new Set();
        return lanes
          .flatMap((list, lane) => {
            const r = replica(lane);
            return list.map(i => [i, ...apply(r, i)]);
          })
          .sort(([a], [b]) => a - b)
          .flatMap(([i, text, weight]) => {
            if (!weight || (weight === 1 && seen.has(text))) return [];
            seen.add(text);
            return [{ i, text, weight }];
          });
      },
      say: i => (handler(i) ? said(i) : ''),
      legend: ({ line }) => {
        const leads = 'Leads' in protocol || 'Established' in protocol || 'Entered' in protocol;
        const [leader, candidate, follower] = (
          protocol.roles || ['view.sign.leader', 'view.sign.rival', 'view.sign.follower']
        ).map(key => say(key));
        return [
          [leads, leader, line('--leader', '', 7)],
          [leads, candidate, line('--candidate', '', 4)],
          [leads, follower, line('--follower', '', 4)],
        ];
      },
      panel: i => {
        const rows = [],
          positions = new Set();
        lanes.forEach((list, lane) => {
          const k = upTo(list, i);
          if (!list.length) return;
          const r = replica(lane);
          list.slice(0, k).forEach(j => apply(r, j));
          r.cells.forEach((_, position) => positions.add(position));
          rows.push([lane, r]);
        });
        const shown = [...positions].sort(byNumber).slice(-room());
        const cell = c =>
          c
            ? element(
                'td',
                {
                  class: 'cell' + (c.decided ? ' committed' : ''),
                  style: `background:${hue(c.value, 0.35)}`,
                  title: c.value,
                },
                String(c.text),
              )
            : element('td', {});
        return element(
          'div',
          {},
          element(
            'div',
            { class: 'wide' },
            element(
              'table',
              {},
              element(
                'tr',
                {},
                ...['', ...protocol.facts, ...shown].map(heading),
              ),
              ...rows.map(([lane, r]) =>
                element(
                  'tr',
                  lane === run.lane[i] ? { class: 'here' } : {},
                  element('td', {}, nameAt(lane, i)),
                  ...protocol.facts.map(f =>
                    element('td', {}, r.facts[f] === undefined ? '–' : String(r.facts[f])),
                  ),
                  ...shown.map(position => cell(r.cells.get(position))),
                ),
              ),
            ),
          ),
          element(
            'p',
            {},
            say('view.cells', { position: caption(protocol.position), about: say(protocol.about) }),
          ),
        );
      },
    };
  })(),
);
