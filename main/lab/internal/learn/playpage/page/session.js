// The run that the page shows, and what the user can do to it.

/** The engine stops only at multiples of this time. */
const tick = 1000;

/** @type {(c: Control) => boolean} reports whether it is the lab's, and not a built-in fault */
const isRequest = c => !c.label.startsWith('play.op.');

const session = {
  /** @type {Site} */
  site: { version: 1, labs: [] },
  // These three are set when the first run has opened. Nothing is drawn before.
  lab: /** @type {Lab} */ ({}),
  setup: /** @type {Setup} */ ({}),
  frame: /** @type {Frame} */ ({}),
  opened: false,
  /** How many runs are being opened. Meanwhile the page shows a run that the engine has left. */
  opening: 0,
  running: false,
  /** The latest time of this history, which the timeline reaches. */
  horizon: 0,
  /** Whether the run is a stored solution, for which the user gets no credit. */
  watching: false,
  /** The selected node, and the selected message if there is one. */
  selected: '',
  /** @type {Message | undefined} */
  message: undefined,
  /**
   * The case after the last action, which outlives the engine. done is the number of its actions.
   * @type {Exported & {done: number} | undefined}
   */
  saved: undefined,
  /** @type {number | undefined} the time that the user has asked for */
  target: undefined,
  /** @type {(news?: Frame) => void} is called after each change; news is the engine's reply */
  changed: () => {},

  get events() {
    return record.events();
  },

  /** Returns the last event to show. What is sent after a verdict is no part of that moment. */
  moment() {
    return picture().moment?.() ?? session.frame.verdict.seq ?? Infinity;
  },

  /**
   * Takes the engine's reply to a command that may change the run.
   * @param {Frame & {error?: Phrase}} reply which may be just an error
   * @param {boolean} [fresh] whether it is of a run that has just been opened
   */
  take(reply, fresh) {
    const s = session;
    const message = reply.error ?? reply.notice;
    if (message) notice.show({ text: message, brief: !fresh && !reply.verdict });
    if (!reply.verdict) return;
    const { actions = s.frame.actions, done = s.frame.done } = reply; // sent when they change
    const { nodes, messages, cuts, panels } = reply;
    // Go writes an empty list as null, or leaves it out.
    const lists = { nodes: nodes ?? [], messages: messages ?? [], cuts: cuts ?? [] };
    s.frame = { ...reply, ...lists, panels: panels ?? [], actions, done };
    if (fresh) {
      s.lab = s.site.labs.find(l => l.id === reply.lab) ?? s.site.labs[0];
      s.setup = s.lab.setups.find(x => x.id === reply.setup) ?? s.lab.setups[0];
      [s.opened, s.watching, s.horizon, s.saved] = [true, false, 0, undefined];
      [s.selected, s.message] = ['', undefined];
    }
    record.take(reply);
    cast.take(s.frame);
    s.horizon = Math.max(s.horizon, reply.now, actions.at(-1)?.at ?? 0);
    if (!scene.current() && !lists.nodes.some(n => n.id === s.selected)) {
      const requests = s.lab.controls.filter(isRequest);
      const first = lists.nodes.find(n => requests.some(c => n.can.includes(c.op)));
      s.selected = (first ?? lists.nodes[0])?.id ?? '';
    }
    s.message = lists.messages.find(m => m.id === s.message?.id && m.seq === s.message.seq);
    const met = reply.met !== undefined;
    if (met) s.message = lists.messages.find(m => m.seq === reply.met);
    if (met && !scene.current()) s.stopAt(reply);
    if (reply.verdict.state !== 'ok' || reply.error) s.running = false;
    scene.follow(met);
    s.changed(s.frame);
  },

  /** @param {Frame} frame in which an event has met a cue of the advice that is shown */
  stopAt({ events = [], met }) {
    const at = events.findLast(e => e.seq === met)?.node;
    session.running = false;
    if (at && !session.message && session.frame.nodes.some(n => n.id === at)) {
      session.selected = at;
    }
  },

  /**
   * Lets time pass, unless a cue is met or a scene's step ends before.
   * @param {number} time
   * @returns {Promise<boolean>}
   */
  advance(time) {
    return session.command(() => {
      const { now, limit } = session.frame;
      const guided = scene.current();
      const most = Math.max(0, Math.min(guided ? scene.end() : limit, limit) - now);
      return { cmd: 'run', for: Math.min(time, most),
        until: guided ? scene.cues() : guide.cues() };
    });
  },

  /**
   * Sends a command about the run that is shown. While another is being opened, the command would
   * reach that one. So it is dropped, and has no reply.
   * @param {object | (() => object)} command
   * @param {(reply: any) => void} [take]
   * @returns {Promise<any>}
   */
  ask: async (command, take) => (session.opening ? undefined : engine.send(command, take)),

  /**
   * Sends a command that may change the run, and reports whether the engine did all of it.
   * @param {object | (() => object)} command
   */
  async command(command) {
    const reply = await session.ask(command, session.take);
    return Boolean(reply && !reply.error);
  },

  /**
   * Opens a setup, a link or a case file, and reports whether it could.
   * @param {{lab?: string, setup?: string, link?: string, case?: string, to?: number}} what
   * @param {Env} env that it probably needs
   * @param {Scene} [script] that guides through it
   * @param {Mark[]} [marks] the steps of that scene that the case has reached
   */
  async open(what, env, script, marks) {
    session.pause();
    session.target = undefined;
    notice.clear();
    const release = session.lock();
    /** @param {Frame} reply */
    function take(reply) {
      release();
      if (reply.verdict) scene.begin(script, marks);
      session.take(reply, true);
    }
    const reply = await engine.send({ cmd: 'open', ...what }, take, env).finally(release);
    if (!reply?.verdict) return false;
    if ((what.link || what.case) && what.to === undefined) await session.save();
    return true;
  },

  /** Turns the run's controls off, and returns the function that turns them on again. */
  lock() {
    const focused = document.activeElement;
    /** @param {number} by */
    function count(by) {
      session.opening += by;
      for (const id of ['front', 'beside', 'expert', 'share'])
        byId(id).inert = session.opening > 0;
    }
    let locked = true;
    count(1);
    return () => {
      if (!locked) return;
      locked = false;
      count(-1);
      if (focused instanceof HTMLElement && document.activeElement === document.body)
        focused.focus({ preventScroll: true });
    };
  },

  /** Opens the setup again, without the user's actions. */
  async restart() {
    const { lab, setup } = session;
    if (await session.open({ lab: lab.id, setup: setup.id }, setup.env, scene.current()))
      address.show();
  },

  /** Starts a new engine with the run as it was after the last action. */
  revive() {
    const { saved, setup } = session;
    if (saved) return session.open({ case: saved.case }, setup.env);
    return session.opened ? session.restart() : address.open();
  },

  /** Returns the case so far, and keeps it in the address for a reload. */
  async save() {
    /** @type {Exported & {error?: Phrase} | undefined} */
    const reply = await session.ask({ cmd: 'export' });
    // After a rewind, the export lacks the actions that lie ahead. The earlier case has them.
    const { actions, done } = session.frame;
    const losesActions = done < Math.min(actions.length, session.saved?.done ?? 0);
    if (reply?.error) notice.show({ text: reply.error });
    else if (reply && !losesActions) session.saved = { ...reply, done };
    address.show(session.saved?.link);
    return session.saved;
  },

  /**
   * @param {Action} action
   * @returns {Promise<boolean>}
   */
  act(action) {
    return scene.perform(action, async () => {
      if (engine.alive()) notice.clear();
      session.watching = false; // before the reply, which may be the win
      const ok = await session.command({ cmd: 'act', ...action, until: scene.cues() });
      if (ok) await session.branch();
      return ok;
    });
  },

  /** Notes that the history goes another way from now on. */
  async branch() {
    session.horizon = session.frame.now;
    session.changed();
    await session.save();
  },

  /** @type {(action: Action) => Promise<Panel[]>} asks a question, which changes nothing */
  async query(action) {
    const reply = await session.ask({ cmd: 'query', ...action });
    if (reply?.error) notice.show({ text: reply.error, brief: true });
    return reply?.panels ?? [];
  },

  /** @param {boolean} on */
  run(on) {
    const ready = engine.alive() && !session.opening;
    session.running = on && ready && session.frame.verdict?.state === 'ok';
    session.changed();
  },

  pause: () => session.run(false),

  step() {
    scene.leave();
    session.pause();
    return session.command({ cmd: 'step' });
  },

  /**
   * Goes to a time, back or forth. Later actions lie ahead. Of several calls, the last counts.
   * @param {number} time
   */
  async seek(time) {
    scene.leave();
    const stride = Math.max(5e9, session.frame.limit / 100); // a long way shows its progress
    const seeking = session.target !== undefined;
    let asked = -1;
    const stop = Math.ceil(Math.round(time) / tick) * tick;
    session.target = Math.max(0, Math.min(stop, session.frame.limit));
    session.pause();
    if (seeking) return;
    const next = () => {
      const { now } = session.frame;
      const to = (asked = Math.min(session.target ?? now, now + stride));
      return to < now ? { cmd: 'rewind', to, keep: true } : { cmd: 'run', for: to - now };
    };
    while ((await session.command(next)) && asked !== (session.target ?? asked))
      if (session.frame.verdict.state !== 'ok' && session.target > session.frame.now) break;
    session.target = undefined;
    session.changed();
  },

  /** @param {number} time to go back to; the actions from then on are discarded */
  undo(time) {
    scene.leave();
    return session.rewind(time);
  },

  /** @param {number} time as for undo, but a scene goes on */
  async rewind(time) {
    session.pause();
    if (await session.command({ cmd: 'rewind', to: time, keep: false })) await session.branch();
  },

  /** @param {string | Message} what a node's name, or a message, for which time stops */
  select(what) {
    if (typeof what === 'string') [session.selected, session.message] = [what, undefined];
    else [session.message, session.running] = [what, false];
    session.changed();
  },

  /** @param {string} id of a message, which may have arrived since it was drawn */
  selectMessage(id) {
    const message = session.frame.messages.find(m => m.id === id);
    if (message) session.select(message);
  },

  /**
   * Returns the controls that need a form.
   * @param {Control['on']} on
   * @returns {Control[]}
   */
  controls(on) {
    const { lab, setup } = session;
    return lab.controls.filter(c => c.on === on && !setup.without.includes(c.op));
  },
};
