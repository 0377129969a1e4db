// Loads the compiled programs, and runs each of them in a worker, so that the page never freezes.
'use strict';

/** @type {Map<string, {content: Promise<Blob>, receive: (base64: string) => void}>} */
const packedFiles = new Map();

/** Receives a file, gzipped and in base64. Each script in the folder `programs` calls it. */
function receivePacked(name, base64) {
  packedFiles.get(name).receive(base64);
}

/** Returns the content of a file of the folder `programs`. @returns {Promise<Blob>} */
function unpacked(name) {
  if (!packedFiles.has(name)) {
    const file = {};
    file.content = new Promise((resolve, reject) => {
      file.receive = resolve;
      const script = el('script', {src: `${ROOT}programs/${name}.js`});
      // A file that is cut off loads without calling receivePacked.
      script.onload = script.onerror = () => reject(new Error(
        `The page could not load programs/${name}.js. Check your connection, or unpack the whole zip file, and try again.`));
      document.head.append(script);
    }).then(gunzip);
    file.content.catch(() => packedFiles.delete(name));
    packedFiles.set(name, file);
  }
  return packedFiles.get(name).content;
}

function gunzip(base64) {
  const text = atob(base64);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).blob();
}

/** The failure of a call that the student has stopped. */
class Stopped extends Error {}

/** The failure of a call that has made no progress for too long. */
class Stuck extends Error {}

/** A program in a worker. It runs one call at a time, and starts a new worker after a failure. */
class Program {
  /** @type {Worker | undefined} */
  #worker;
  #queue = Promise.resolve();

  /** Number of calls of `stop`. A call that was made before the latest `stop` does not start. */
  #stops = 0;

  /** Rejects the running call. It is undefined while no call runs. */
  #abort;

  /** Receives what the student's code has printed during a call. @type {(text: string) => void} */
  onPrinted = () => {};

  /** The calls that prepare each new worker, as names and arguments. @type {[string, any[]][]} */
  setup = [];

  /**
   * @param {string} name
   * @param {number} patience the seconds for which a call may run without progress
   */
  constructor(name, patience) {
    this.name = name;
    this.patience = patience;
  }

  /**
   * Calls a function of the program after all earlier calls, and returns its result.
   * @param {string} name
   * @param {any[]} args
   * @param {(progress: object) => void} [onProgress]
   * @returns {Promise<string>}
   */
  call(name, args, onProgress = () => {}) {
    const stops = this.#stops;
    const result = this.#queue.then(async () => {
      const script = await unpacked(this.name);
      if (stops !== this.#stops) throw new Stopped();
      if (!this.#worker) {
        this.#worker = new Worker(Program.#address(script));
        for (const [first, its] of this.setup) await this.#send(first, its, onProgress);
      }
      return this.#send(name, args, onProgress);
    });
    this.#queue = Promise.allSettled([result]);
    return result;
  }

  /** Ends the running call and the waiting ones. An idle worker stays, because starting a new one is slow. */
  stop() {
    this.#stops++;
    this.#abort?.(new Stopped());
  }

  /** Ends all calls and the worker. */
  close() {
    this.stop();
    this.#worker?.terminate();
    this.#worker = undefined;
  }

  #send(name, args, onProgress) {
    const worker = this.#worker;
    let watchdog;
    return new Promise((resolve, reject) => {
      const finish = () => {
        clearInterval(watchdog);
        this.#abort = worker.onmessage = worker.onerror = null;
      };
      this.#abort = reason => {
        finish();
        worker.terminate();
        this.#worker = undefined;
        reject(reason);
      };
      // The watchdog counts timer ticks instead of reading the clock, so that a laptop's sleep does not cause a timeout.
      let silentSeconds = 0;
      watchdog = setInterval(() => {
        if (++silentSeconds >= this.patience) this.#abort(new Stuck(`There was no progress for ${this.patience} s.`));
      }, 1000);
      worker.onerror = event => this.#abort(new Error(event.message || 'The browser could not start a worker.'));
      worker.onmessage = ({data}) => {
        silentSeconds = 0;
        if (data.progress) return onProgress(data.progress);
        if (data.printed) this.onPrinted(data.printed);
        if ('failure' in data) return this.#abort(new Error(data.failure));
        finish();
        resolve(data.result);
      };
      worker.postMessage({name, args});
    });
  }

  /** @type {Map<Blob, string>} */
  static #addresses = new Map();

  static #address(script) {
    if (!Program.#addresses.has(script)) {
      Program.#addresses.set(script, URL.createObjectURL(new Blob([script], {type: 'text/javascript'})));
    }
    return Program.#addresses.get(script);
  }
}
