// The page's address: #lab=raft&setup=free, and &case=LINK once the user has acted. A guided scene
// is #lab=raft&scene=story, and #lab=raft is the lab's first.

const address = (() => {
  const mostLength = 400_000; // characters; more than the link of any case that the engine takes

  /** @type {(lab: string, setup?: string, link?: string) => string} */
  const of = (lab, setup, link) =>
    '#' + new URLSearchParams({ lab, ...(setup && { setup }), ...(link && { case: link }) });

  /** @type {(lab: string, scene: string) => string} */
  const ofScene = (lab, scene) => '#' + new URLSearchParams({ lab, scene });

  /** @type {(link?: string) => string} the whole address of the run, without a scene's guidance */
  const ofRun = link => new URL(of(session.lab.id, session.setup.id, link), location.href).href;

  /** @param {string} [link] */
  function show(link) {
    if (session.opening) return; // it names the next run already
    const guided = scene.current();
    if (guided) history.replaceState(history.state, '', ofScene(session.lab.id, guided.id));
    else history.replaceState(null, '', ofRun(link));
  }

  /** Opens what the address names. If that is no good, it says why and opens what is nearest. */
  async function open() {
    const tooLong = location.hash.length > mostLength;
    const asked = new URLSearchParams(location.hash.slice(1, tooLong ? 200 : undefined));
    const { labs } = session.site;
    const lab =
      labs.find(l => l.id === asked.get('lab')) ?? labs.find(l => l.id === 'raft') ?? labs[0];
    const link = asked.get('case');
    const scenes = link === null && !asked.get('setup') ? scene.allOf(lab) : [];
    const script = scenes.find(s => s.id === asked.get('scene')) ?? scenes.at(0);
    const setup =
      lab.setups.find(s => s.id === (script?.setup ?? asked.get('setup'))) ?? lab.setups[0];
    const { env } = setup;
    const unknown = [
      [asked.get('lab'), lab.id],
      [asked.get('setup'), setup.id],
      [asked.get('scene'), script?.id],
    ].find(([name, found]) => name && name !== found)?.[0];

    /** @type {Notice | undefined} */
    let trouble;
    if (tooLong) trouble = { text: { key: 'play.page.link.long' } };
    else if (link === '') trouble = { text: { key: 'play.page.link.empty' } };
    else if (link) {
      if ((await session.open({ link }, env)) || !engine.alive()) return;
      trouble = notice.current();
    } else if (unknown)
      trouble = { text: { key: 'play.page.unknown', args: { name: unknown.slice(0, 60) } } };

    // A reload resumes a scene at its step, unless the run no longer repeats.
    const kept = history.state;
    if (script && !trouble && kept?.lab === lab.id && kept.scene === script.id) {
      const opened = await session.open({ case: kept.case }, env, script, kept.marks);
      if ((opened && !notice.current()) || !engine.alive()) return;
    }

    if (!(await session.open({ lab: lab.id, setup: setup.id }, env, script))) return;
    if (trouble) notice.show(trouble);
    else if (!script && !setup.challenge && !calm.matches) session.run(true);
  }

  return { of, ofScene, ofRun, show, open };
})();
