// The run as a link, as a case file, and as a page of the viewer.

(() => {
  const mostBytes = 1 << 20; // of a file that is read; the engine has a tighter limit
  const [sharing, recorded] = ['sharing', 'recorded'].map(
    id => /** @type {HTMLDialogElement} */ (byId(id)),
  );
  const [link, file] = [inputById('link'), inputById('file')];

  async function open() {
    session.pause();
    const saved = await session.save();
    if (session.opening) return;
    link.value = address.ofRun(saved?.link);
    byId('linked').hidden = !saved?.link;
    byId('export').hidden = !saved;
    write(byId('shared'), saved && !saved.link ? say('play.page.link.none') : '');
    write(byId('digest'), saved?.digest ?? '');
    sharing.showModal();
    link.select();
  }

  async function copy() {
    link.select();
    try {
      await navigator.clipboard.writeText(link.value);
      write(byId('shared'), say('play.page.copied'));
    } catch {
      write(byId('shared'), say('play.page.copy.refused'));
    }
  }

  function download() {
    const href = URL.createObjectURL(new Blob([session.saved?.case ?? '']));
    const name = `${session.lab.id}-${session.setup.id}.case`;
    h('a', { href, download: name }).click();
    setTimeout(URL.revokeObjectURL, 60_000, href);
    write(byId('shared'), say('play.page.exported', { name }));
  }

  /** @type {(chosen: File) => Promise<string>} Notepad and PowerShell may save as UTF-16 */
  async function textOf(chosen) {
    const bytes = new Uint8Array(await chosen.arrayBuffer());
    const encoding = { '255,254': 'utf-16le', '254,255': 'utf-16be' }[bytes.slice(0, 2).join()];
    return new TextDecoder(encoding).decode(bytes);
  }

  async function load() {
    const chosen = file.files?.[0];
    if (!chosen) return;
    const args = { name: chosen.name };
    const text = chosen.size > mostBytes ? undefined : await textOf(chosen).catch(() => '');
    file.value = ''; // so that the same file can be chosen again
    sharing.close();
    if (text === undefined) return notice.show({ text: { key: 'play.page.file.large', args } });
    if (!text.trim()) return notice.show({ text: { key: 'play.page.file.empty', args } });
    const worker = engine.worker();
    if ((await session.open({ case: text }, session.setup.env)) || !engine.alive()) return;
    // The file was refused by an engine of its own, which has taken the place of the run's.
    const refusal = notice.current();
    if (engine.worker() !== worker) await session.revive();
    if (refusal) notice.show(refusal);
  }

  async function diagram() {
    const reply = await session.ask({ cmd: 'page' });
    sharing.close();
    if (reply?.error) notice.show({ text: reply.error });
    if (!reply?.page) return;
    const ids = session.frame.nodes.map(n => n.id).filter(id => cast.name(id) !== id);
    write(byId('names'), ids.map(id => `${id} = ${cast.name(id)}`).join(' · '));
    byId('viewer').setAttribute('srcdoc', reply.page);
    recorded.showModal();
  }

  const choose = () => file.click();
  const clicks = { share: open, copy, export: download, import: choose, 'diagram-open': diagram };
  for (const [id, f] of Object.entries(clicks)) byId(id).addEventListener('click', f);
  file.addEventListener('change', load);
  recorded.addEventListener('close', () => byId('viewer').setAttribute('srcdoc', ''));
})();
