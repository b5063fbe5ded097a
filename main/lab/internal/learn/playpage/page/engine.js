// The page's end of the worker: one command at a time, each with one reply.

const engine = (() => {
  /** After these many real milliseconds without a reply, the user is told; the worker is ended. */
  const patience = { warn: 10_000, end: 120_000 };

  /** @type {Map<string, WebAssembly.Module>} by address */
  const programs = new Map();
  /** @type {Worker | undefined} */
  let worker;
  let workerEnv = '';
  /** @type {((reply?: string) => void) | undefined} ends the command in progress */
  let settle;
  /** @type {Promise<unknown>} */
  let queue = Promise.resolve();
  let waiting = 0;
  /** @type {(key: string, details?: string) => void} */
  let onFailure = () => {};

  /** @param {string} address of the program, which may be gzipped */
  async function compile(address) {
    const file = await (await download.file(address)).blob();
    const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
    const zipped = first === 0x1f && second === 0x8b; // unless the host has had it unzipped
    const bytes = zipped ? file.stream().pipeThrough(new DecompressionStream('gzip')) : file;
    const headers = { 'Content-Type': 'application/wasm' };
    return WebAssembly.compileStreaming(new Response(bytes, { headers }));
  }

  function end() {
    worker?.terminate();
    worker = undefined;
    settle?.();
  }

  /** @type {typeof onFailure} */
  function fail(key, details) {
    end();
    onFailure(key, details);
  }

  /** @param {Env} env which selects the program, and the mutant in it */
  async function start(env) {
    if (worker && workerEnv === JSON.stringify(env)) return;
    end();
    const address = session.site.programs?.[env.LAB_PROGRAM] ?? session.site.wasm ?? '';
    byId('loading').hidden = false;
    try {
      if (!programs.has(address)) programs.set(address, await compile(address));
    } catch (error) {
      return fail(...download.trouble(error));
    }
    workerEnv = JSON.stringify(env);
    worker = new Worker('worker.js');
    worker.onmessage = ({ data }) =>
      'died' in data ? fail('play.page.died', data.died) : settle?.(data.reply);
    worker.onerror = e => {
      e.preventDefault();
      fail('play.page.died', e.message);
    };
    worker.postMessage({ program: programs.get(address), env });
  }

  function warn() {
    if (notice.current()?.text.key === 'play.page.slow') return; // a new one would lose a click
    const remedy = { label: 'play.page.stop', run: () => fail('play.page.hung') };
    notice.show({ text: { key: 'play.page.slow' }, remedy });
  }

  /** @type {(command: object) => Promise<any>} */
  const exchange = command =>
    new Promise(resolve => {
      if (!worker) return resolve(undefined);
      const timers = [
        setInterval(warn, patience.warn), // again, if another notice has taken its place
        setTimeout(fail, patience.end, 'play.page.hung'),
      ];
      settle = reply => {
        settle = undefined;
        timers.forEach(clearTimeout);
        if (notice.current()?.text.key === 'play.page.slow') notice.clear();
        resolve(reply && JSON.parse(reply));
      };
      worker.postMessage(JSON.stringify(command));
    });

  /**
   * Sends a command after those before it. The reply is undefined if the engine has failed.
   * @param {object | (() => object)} command a function is called when it is the command's turn
   * @param {(reply: any) => void} [take] gets the reply before the next command's turn
   * @param {Env} [env] starts an engine with this environment, unless one is running
   * @returns {Promise<any>}
   */
  function send(command, take, env) {
    waiting++;
    const turn = async () => {
      if (env) await start(env);
      const made = command instanceof Function ? command() : command;
      let reply = await exchange(made);
      if (reply?.restart) {
        await start(reply.restart);
        reply = await exchange(made);
      }
      byId('loading').hidden = true;
      if (reply) take?.(reply);
      return reply;
    };
    const replied = queue.then(turn).finally(() => waiting--);
    queue = replied.catch(() => {}); // the caller gets the error
    return replied;
  }

  return {
    patience,
    send,
    busy: () => waiting > 0,
    alive: () => worker !== undefined,
    worker: () => worker,
    /** @param {typeof onFailure} f is told why the engine has ended */
    onFailure: f => (onFailure = f),
  };
})();
