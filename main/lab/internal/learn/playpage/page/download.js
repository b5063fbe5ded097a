// Downloads. A web host has all files, but lab play builds a program when it is first asked for.

/**
 * @typedef {object} BuildStatus what lab play answers meanwhile: see Status in package site
 * @property {string} doing the key of a text
 * @property {number} done
 * @property {number} total 0 if there is nothing to count
 * @property {number} seconds
 * @property {string} [failure]
 */

const download = (() => {
  const accepted = 202;

  class BuildFailure extends Error {}

  /** @param {BuildStatus} status */
  function show({ doing, done, total, seconds }) {
    const step = say(doing, { done, total });
    write(byId('build-step'), say('play.page.building.step', { step, seconds }));
    if (total) update(byId('bar'), { max: total, value: done });
    else byId('bar').removeAttribute('value');
    byId('building').hidden = false;
  }

  /**
   * Returns the response with a file, and shows how far lab play is until that has built it.
   * @param {string} address
   */
  async function file(address) {
    try {
      for (;;) {
        // With this header, lab play answers after half a second even if it is still building.
        const response = await fetch(address, { headers: { Prefer: 'respond-async' } });
        if (response.status === accepted) show(await response.json());
        else if (response.ok) return response;
        else {
          /** @type {Partial<BuildStatus> | undefined} */
          const status = await response.json().catch(() => undefined);
          if (status?.failure) throw new BuildFailure(status.failure);
          throw new Error(`${address}: ${response.status}`);
        }
      }
    } finally {
      byId('building').hidden = true;
    }
  }

  /** @type {(error: unknown) => [key: string, details: string]} says what has gone wrong */
  const trouble = error => [
    error instanceof BuildFailure ? 'play.page.unbuilt' : 'play.page.load',
    error instanceof Error ? error.message : String(error),
  ];

  return { file, trouble };
})();
