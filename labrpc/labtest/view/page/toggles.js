// The parts of the page that open on demand. Each has a button that names it in aria-controls.

const toggles = (() => {
  /** @type {(id: string) => HTMLElement} */
  const part = id => /** @type {HTMLElement} */ (document.getElementById(id));

  /** @type {(id: string, open: boolean) => void} */
  function set(id, open) {
    part(id).hidden = !open;
    document.querySelector(`[aria-controls=${id}]`)?.setAttribute('aria-expanded', String(open));
  }

  /** @param {string} id */
  function toggle(id) {
    set(id, Boolean(part(id).hidden));
    choose(view.sel, false); // A panel fits its contents to its size, which it has only now.
    part(id).scrollIntoView({ block: 'nearest' });
  }

  for (const button of document.querySelectorAll('button[aria-controls]')) {
    button.addEventListener('click', e => {
      toggle(button.getAttribute('aria-controls') ?? '');
      const byPointer = e instanceof MouseEvent && e.detail > 0;
      if (byPointer) part('scroll').focus({ preventScroll: true }); // The keys keep working.
    });
  }
  return { set, toggle };
})();
