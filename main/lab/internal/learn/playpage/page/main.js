// The start of the page.

(async () => {
  const root = document.documentElement;

  session.changed = news => {
    if (!session.opened) return;
    byId('playground').hidden = false;
    byId('share').removeAttribute('disabled');
    root.dataset.lab = session.lab.id;
    scene.draw();
    guide.draw();
    ownCode.draw();
    transport.draw();
    inspector.draw();
    stage.draw(news);
    views.draw();
    root.dataset.ready = 'true';
  };
  language.onChange(() => session.changed());

  engine.onFailure((key, details) => {
    session.pause();
    const remedy = { label: 'play.page.revive', run: session.revive };
    notice.show(ownCode.ending({ text: { key }, details, remedy }));
  });

  const theme = remembered.get('theme');
  if (theme) root.dataset.theme = theme;
  byId('theme').addEventListener('click', () => {
    const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
    root.dataset.theme = (root.dataset.theme ?? system) === 'dark' ? 'light' : 'dark';
    remembered.set('theme', root.dataset.theme);
  });
  byId('help').addEventListener('click', () =>
    /** @type {HTMLDialogElement} */ (byId('manual')).showModal(),
  );
  byId('theme').before(language.button());
  byId('bubbles').append(chat.element);
  language.apply();

  try {
    if (location.protocol === 'file:') throw new Error(say('play.page.load.file'));
    session.site = await (await download.file('labs.json')).json();
  } catch (error) {
    byId('loading').hidden = true;
    const [key, details] = download.trouble(error);
    return notice.show({ text: { key }, details });
  }
  addEventListener('hashchange', address.open);
  await address.open();
})();
