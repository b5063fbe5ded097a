// The user's own code: what it prints, what looks wrong in its run, and the line of a panic.

const ownCode = (() => {
  const mostLines = 50;
  /** @type {TraceEvent | undefined} */
  let last;

  /** @type {(e: TraceEvent) => HTMLElement} */
  const line = e =>
    h('li', {}, h('span', { class: 'faint' }, inSeconds(e.at), ' ', e.node), ' ',
      h('code', {}, String(e.state)));

  function drawPrinted() {
    const printed = session.events.filter(e => e.kind === 'shown' && e.text === 'printed');
    if (last === (last = printed.at(-1))) return;
    const list = byId('printed');
    byId('output').hidden = !last;
    list.replaceChildren(...printed.slice(-mostLines).map(line));
    list.scrollTop = list.scrollHeight;
  }

  /** @param {Phrase} warning whose argument "text" is the simulator's, in English */
  const warn = warning =>
    h('li', {}, phrase(warning),
      warning.args?.text ? h('pre', { lang: 'en' }, warning.args.text) : '');

  function draw() {
    if (!session.site.own) return;
    drawPrinted();
    refill(byId('warnings'), ...(session.frame.warnings ?? []).map(warn));
  }

  /** What the engine panics with in place of hanging or exiting: see package lab/playground. */
  const kinds = { loop: /: endless loop: /, exit: /: os\.Exit\(/ };

  /**
   * Says what has happened at the user's innermost line in a traceback, and quotes that line.
   * @param {string} report of a panic or a fatal error
   * @returns {Notice | undefined} undefined if it has none of the user's code
   */
  function culprit(report) {
    const reason = report.match(/(?:panicked|^panic|^fatal error): (.*)/m)?.[1];
    // The report of a frozen run has tracebacks too, but no panic.
    for (const [, path, number] of reason ? report.matchAll(/^\t(.+\.go):(\d+)/gm) : []) {
      const source = session.site.code?.[path]?.split('\n')[Number(number) - 1];
      if (source === undefined) continue;
      const place = `${path.split('/').at(-1)}:${number}`;
      const kind = Object.entries(kinds).find(([, sign]) => sign.test(report))?.[0];
      const node = report.match(/\braft\/\d+/)?.[0] ?? say('play.page.own');
      return {
        text: { key: 'play.own.' + (kind ?? 'panic'), args: { node, place } },
        details: [`${place}  ${source.trim()}`, !kind && reason].filter(Boolean).join('\n'),
      };
    }
    // The browser's stack overflows before Go's. Its traceback has functions, but no lines.
    const name = /call stack|recursion/.test(report) && report.match(/your\.code[\w.]*\.(\w+)/);
    if (!name) return undefined;
    return { text: { key: 'play.own.recursion', args: { name: name[1] } }, details: '' };
  }

  /** @type {(...parts: (string | undefined)[]) => Child} */
  const quote = (...parts) =>
    parts.some(Boolean)
      ? h('pre', { id: 'code', lang: 'en', tabindex: 0 }, parts.filter(Boolean).join('\n\n'))
      : '';

  /**
   * Explains a verdict with the user's lines. The simulator's prose is only in English.
   * @param {Verdict} verdict
   * @param {Child} what the check's hint says has happened
   * @param {Child} rule and the rule that it states
   * @returns {Child[]}
   */
  function explain({ text = '', code }, what, rule) {
    if (!session.site.own) return [what, rule];
    const found = culprit(text);
    if (found) return [h('p', {}, phrase(found.text)), quote(found.details, code)];
    const lines = text.match(/^ +\S+\.go:\d+ .*/gm)?.join('\n');
    return [what, quote(language.current() === 'en' ? text : lines, code), rule];
  }

  /**
   * Returns the notice of an engine that has ended, with a way back to the last picture.
   * @param {Notice} usual
   * @returns {Notice}
   */
  function ending(usual) {
    const plain = { ...usual, ...culprit(usual.details ?? '') };
    if (!session.site.own || !session.opened) return plain;
    const { now } = session.frame;
    async function run() {
      await session.revive();
      if (engine.alive()) await session.seek(now);
    }
    return { ...plain, remedy: { label: 'play.own.back', run } };
  }

  return { draw, explain, ending };
})();
