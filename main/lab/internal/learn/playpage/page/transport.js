// Time: run, pause, step, speed, and the timeline.

const transport = (() => {
  const speeds = [0.01, 0.03, 0.1, 0.3, 1, 3, 10, 30, 100]; // virtual seconds per real one
  const longestGap = 200; // real ms: a slow engine or a hidden tab is not caught up with
  const speed = /** @type {HTMLSelectElement} */ (byId('speed'));
  const [scrub, time] = [inputById('scrub'), inputById('time')];
  const notches = Number(scrub.max);
  /** @type {Lab | undefined} whose speeds are offered */
  let lab;
  let typing = false;
  let marked = '';

  /** @type {number | undefined} the real time up to which the engine has been asked to run */
  let ranUntil;
  let pacing = false;

  /** @param {number} real */
  function pace(real) {
    pacing = session.running;
    if (!pacing) return void (ranUntil = undefined);
    requestAnimationFrame(pace);
    if (engine.busy()) return;
    const elapsed = Math.min(real - (ranUntil ?? real), longestGap);
    ranUntil = real;
    const rate =
      scene.current() ? (scene.step()?.speed ?? session.lab.speed) : Number(speed.value);
    session.advance(Math.round(elapsed * 1e6 * rate));
  }

  /** @param {number} chosen */
  function offerSpeeds(chosen) {
    const near = speeds.filter(x => x >= chosen / 30 && x <= Math.max(10, 100 * chosen));
    const all = [...new Set([...near, chosen])].sort((a, b) => a - b);
    const options = all.map(x => h('option', { value: x, selected: x === chosen }, x + '×'));
    speed.replaceChildren(...options);
  }

  /** @param {number} by */
  function shiftSpeed(by) {
    speed.selectedIndex = Math.max(0, Math.min(speed.length - 1, speed.selectedIndex + by));
  }

  /** Goes back to the latest event before now. */
  function back() {
    const now = session.target ?? session.frame.now;
    return session.seek((session.events.findLast(e => e.at + tick < now)?.at ?? 0) + 1);
  }

  function undo() {
    const last = session.frame.actions[session.frame.done - 1];
    if (last) session.undo(last.at);
  }

  /** @param {Event} e */
  function goTo(e) {
    e.preventDefault();
    // NFKC turns the full-width digits of a Chinese keyboard into ASCII.
    const text = time.value.normalize('NFKC').trim().replace(/[,。]/, '.').replace(/\s*s$/, '');
    typing = false;
    if (/^(\d+\.?\d*|\.\d+)$/.test(text)) session.seek(Number(text) * 1e9);
    else {
      const args = { text: text.slice(0, 40) };
      notice.show({ text: { key: 'play.page.time.bad', args }, brief: true });
    }
  }

  function draw() {
    const { frame, running, horizon, target } = session;
    if (lab !== session.lab) offerSpeeds((lab = session.lab).speed);
    if (running && !pacing) {
      pacing = true;
      requestAnimationFrame(pace);
    }
    const stopped = frame.verdict.state !== 'ok' || !engine.alive();
    write(byId('run'), running ? say('play.page.pause') : say('play.page.run'));
    // These are not really disabled, so that they keep the focus.
    for (const id of ['run', 'step']) update(byId(id), { 'aria-disabled': stopped });
    update(byId('undo'), { 'aria-disabled': frame.done === 0 });
    if (!typing) time.value = inSeconds(frame.now);
    if (target === undefined) scrub.valueAsNumber = horizon ? (notches * frame.now) / horizon : 0;
    if (!running)
      update(scrub, { 'aria-valuetext': `${inSeconds(frame.now)} ${say('play.page.seconds')}` });

    const marks = [...new Set(frame.actions.map(a => Math.round((notches * a.at) / horizon)))];
    if (marked === (marked = marks.join())) return;
    byId('marks').replaceChildren(
      ...marks.map(x => h('i', { style: `left:${(100 * x) / notches}%` })),
    );
  }

  const toggle = () => session.run(!session.running);
  const clicks = { run: toggle, back, step: session.step, undo, over: session.restart };
  for (const [id, f] of Object.entries(clicks)) byId(id).addEventListener('click', f);
  scrub.addEventListener('pointerdown', session.pause);
  scrub.addEventListener('input', () =>
    session.seek((session.horizon * scrub.valueAsNumber) / notches),
  );
  time.addEventListener('focus', () => {
    session.pause();
    time.select();
  });
  time.addEventListener('input', () => (typing = true));
  time.addEventListener('blur', () => {
    typing = false;
    session.changed();
  });
  byId('goto').addEventListener('submit', goTo);

  return { draw, toggle, back, undo, shiftSpeed };
})();
