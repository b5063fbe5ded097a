// Guided scenes: one sentence and one action at a time. Time stands still until the user presses
// the step's button, and then runs to the step's cue. See playpage.Step.

/** @typedef {{at: number, message?: string}} Mark how a step began */

const scene = (() => {
  /** @type {Scene | undefined} */
  let script;
  /** @type {Mark[]} up to the current step */
  let marks = [];
  /**
   * While a step runs: how many cues are left, when it ends, and the message of the latest cue.
   * @type {{cues: number, end?: number, message?: string} | undefined}
   */
  let underway;
  let drawn = '';
  const spotlight = document.head.appendChild(h('style')); // outlasts the picture's elements

  /** @returns {Step | undefined} */
  const step = () => script?.steps[marks.length - 1];

  /** @type {(lab: Lab) => Scene[]} those whose setups the site has */
  const allOf = lab =>
    (labScripts[lab.id]?.scenes ?? []).filter(s => lab.setups.some(x => x.id === s.setup));

  /** @type {(s: Scene, name: string) => string} */
  const keyOf = (s, name) => `play.${session.lab.id}.${s.id}.${name}`;

  /** @type {(next?: Scene, reached?: Mark[]) => void} for a run that is being opened */
  function begin(next, reached = []) {
    [script, marks, underway] = [next, reached.slice(0, next?.steps.length), undefined];
  }

  /** Keeps the beginning of the current step in the browser's history, for address.open. */
  async function bookmark() {
    const place = { lab: session.lab.id, scene: script?.id, marks: [...marks] };
    const reply = await session.ask({ cmd: 'export' });
    if (reply?.case) history.replaceState({ ...place, case: reply.case }, '');
  }

  /** Selects what the current step is about. */
  function point() {
    const { message } = marks[marks.length - 1];
    const node = step()?.do?.node ?? step()?.select;
    session.selected = node ?? '';
    session.message = node ? undefined : session.frame.messages.find(m => m.id === message);
  }

  /** Goes to the next step. */
  function enter() {
    marks.push({ at: session.frame.now, message: underway?.message });
    [underway, session.running] = [undefined, false];
    point();
    bookmark();
  }

  /**
   * Takes the engine's reply, and ends the step if it is complete.
   * @param {boolean} met whether an event has met the step's cue
   */
  function follow(met) {
    const { now, verdict, reset } = session.frame;
    if (script && !marks.length) return enter();
    if (script && reset && !underway) point();
    if (!underway) return;
    if (met && underway.cues) {
      underway.cues--;
      underway.message = session.message?.id;
    }
    if (!underway.cues) underway.end ??= now + (step()?.ms ?? 0) * 1e6;
    const ends = step()?.ends;
    if (ends ? verdict.state === ends : now >= (underway.end ?? Infinity)) enter();
    else if (verdict.state !== 'ok') leave(); // which shows the verdict
  }

  function start() {
    underway = { cues: step()?.until ? (step()?.times ?? 1) : 0 };
    session.message = undefined;
  }

  /** Lets the rest of the step happen at once. */
  async function skip() {
    const running = underway;
    session.pause();
    while (underway && underway === running && (await session.advance(Infinity)));
  }

  function proceed() {
    if (underway) return calm.matches ? skip() : session.run(true);
  }

  /**
   * Does an action. It is the step's if it uses the step's control; any other ends the scene.
   * @param {Action} action
   * @param {() => Promise<boolean>} act
   */
  async function perform(action, act) {
    const wanted = underway ? undefined : step()?.do;
    if (wanted?.op !== action.op || wanted.node !== action.node) {
      leave();
      return act();
    }
    start();
    const ok = await act();
    if (ok) proceed();
    else {
      underway = undefined;
      session.changed();
    }
    return ok;
  }

  function next() {
    if (underway) return;
    start();
    follow(false);
    session.changed();
    proceed();
  }

  /** Goes back to the beginning of the step that is running, or else of the one before. */
  async function back() {
    if (!underway && marks.length < 2) return;
    if (!underway) marks.pop();
    underway = undefined;
    await session.rewind(marks[marks.length - 1].at);
    if (!script) return;
    point();
    bookmark();
    session.changed();
  }

  /** Ends the scene. The run goes on as free play. */
  function leave() {
    if (!script) return;
    begin();
    session.selected ||= session.frame.nodes[0].id;
    session.changed();
    session.save();
  }

  /** @param {Scene} current */
  function ending(current) {
    const { lab } = session;
    const later = allOf(lab)[allOf(lab).indexOf(current) + 1];
    const challenge = lab.setups.find(s => s.challenge);
    const following = session.site.labs[session.site.labs.indexOf(lab) + 1];
    /** @type {(href: string, key: string) => HTMLElement} */
    const link = (href, key) => h('a', { href }, say('play.page.scene.' + key));
    const ways = [
      later && link(address.ofScene(lab.id, later.id), 'later'),
      !later && challenge && link(address.of(lab.id, challenge.id), 'challenge'),
      !later && following && link(address.of(following.id), 'lab'),
      button(say('play.page.scene.leave'), leave, { id: 'leave' }),
    ].filter(e => e instanceof HTMLElement);
    ways[0].classList.add('primary');
    return ways;
  }

  /** @type {(current: Scene, now: Step) => Child[]} what the user can press */
  function controls(current, now) {
    if (underway) {
      const toggle = say(session.running ? 'play.page.pause' : 'play.page.run');
      return [
        button(toggle, transport.toggle, { id: 'hold' }),
        button(say('play.page.scene.skip'), skip, { id: 'skip' }),
      ];
    }
    if (now === current.steps.at(-1)) return ending(current);
    const { do: action, edit = [] } = now;
    const control = session.lab.controls.find(c => c.op === action?.op);
    if (!action || !control)
      return [button(say('play.page.scene.next'), next, { class: 'primary', id: 'onward' })];
    if (picture().takes?.includes(action.op)) return [];
    const message = control.on === 'message' ? marks[marks.length - 1].message : undefined;
    const { node, arg } = action;
    return [
      node && h('span', { class: 'whom' }, cast.face(node), cast.name(node)),
      forms.make(control, { node, message }, { arg, edit }),
    ];
  }

  function draw() {
    const now = step();
    byId('scene').hidden = !now;
    document.documentElement.toggleAttribute('data-guided', Boolean(now));
    // A picture's style can hold a part back until the step that explains it.
    const seen = script?.steps.slice(0, marks.length).map(s => s.id) ?? [];
    update(byId('picture'), { 'data-seen': seen.join(' ') });
    const ring = 'outline: .18rem solid var(--marker); outline-offset: .08rem';
    write(spotlight, now?.look ? `#picture :is(${now.look}) { ${ring} }` : '');
    const state = [marks.length, Boolean(underway), session.running, language.current()];
    if (drawn === (drawn = [session.lab.id, script?.id, state].join()) || !script || !now) return;
    const [n, all] = [marks.length, script.steps.length];
    const focused = byId('cue').contains(document.activeElement);
    write(byId('progress'), say('play.page.scene.progress', { n, all }));
    update(byId('progress'), { style: `--done:${(100 * n) / all}%` });
    update(byId('previous'), { 'aria-disabled': n === 1 && !underway });
    write(byId('sentence'), told(keyOf(script, now.id)));
    byId('cue').replaceChildren(...controls(script, now).map(e => e ?? ''));
    const first = byId('cue').querySelector('#skip, .primary');
    const target = first instanceof HTMLElement ? first : byId('cue');
    if (focused) target.focus({ preventScroll: true });
  }

  /** Presses the step's button, for a key or a presenter's remote. */
  function press() {
    const { op } = step()?.do ?? {};
    const own = document.querySelector(`#picture [data-op="${op}"] button`);
    const target = underway ? byId('skip') : (byId('cue').querySelector('.primary') ?? own);
    if (target instanceof HTMLElement) target.click();
  }

  byId('previous').addEventListener('click', back);
  byId('again').addEventListener('click', session.restart);

  return {
    allOf, keyOf, begin, follow, perform, leave, back, press, draw, step,
    current: () => script,
    /** Returns the time at which the scene has begun, or 0 outside scenes. */
    began: () => marks[0]?.at ?? 0,
    isUnderway: () => underway !== undefined,
    /** Returns the cues at which time must stop. */
    cues: () => (underway?.cues ? [step()?.until] : []),
    /** Returns the time beyond which the step must not run. */
    end: () => (step()?.ends ? Infinity : underway ? (underway.end ?? Infinity) : 0),
  };
})();
