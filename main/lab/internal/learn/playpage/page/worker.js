'use strict';
// The worker in which the engine runs. Its first message has the compiled program and the
// environment; each later one is a command, which gets a {reply}. {died} is its last word.

importScripts('wasm_exec.js');

/** @typedef {(command: string, reply: (text: string) => void) => void} Call */

const host = /** @type {any} what wasm_exec.js and the program know */ (self);
const mostOutput = 16384; // characters
let output = '';

// What the program prints is kept for the case that it dies, when it is the reason. Of the
// runtime's last words, the beginning says most.
const fatal = /^(panic|fatal error): /m;
const decoder = new TextDecoder();
host.fs.writeSync = (/** @type {number} */ _, /** @type {Uint8Array} */ bytes) => {
  output += decoder.decode(bytes, { stream: true });
  const from = output.search(fatal);
  output = from < 0 ? output.slice(-mostOutput) : output.slice(from, from + mostOutput);
  return bytes.length;
};

/** @param {unknown} [reason] */
const die = reason =>
  postMessage({
    died: output + (reason instanceof Error ? `${reason}\n${reason.stack}` : reason ?? ''),
  });

/**
 * @param {{program: WebAssembly.Module, env: Record<string, string>}} start
 * @returns {Promise<Call>}
 */
const boot = ({ program, env }) =>
  new Promise(ready => {
    const go = Object.assign(new host.Go(), { env, exit: () => {} });
    host.labPlayReady = ready;
    WebAssembly.instantiate(program, go.importObject)
      .then(instance => go.run(instance))
      .then(() => die(), die);
  });

/** @type {Promise<Call> | undefined} */
let booted;
onmessage = ({ data }) => {
  if (!booted) booted = boot(data);
  else booted.then(call => call(data, reply => postMessage({ reply }))).catch(die);
};
