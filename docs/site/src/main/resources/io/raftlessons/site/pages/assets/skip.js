// Does what ./lab raft skip does: replaces the student's files by ours after a step, and can undo that.
'use strict';

class Skip {
  /** The texts to which Undo returns, by the titles of the files; undefined if there is nothing to undo. @type {Record<string, string> | undefined} */
  #before;

  /** @param {Workbench} bench */
  constructor(bench) {
    this.bench = bench;
  }

  /** Puts our files after a step into the editor, and checks the steps of its stage. @param {Step} step */
  to(step) {
    const {bench} = this;
    const place = `step ${step.number} of chapter ${step.chapter}`;
    const undo = button('Undo', () => this.#undo(step));
    if (bench.files.every(file => file.text === step.files[file.title])) {
      bench.notifyUntilClosed(`The editor already has our code after ${place}. Your earlier versions are under "Files".`, this.#before && undo);
    } else if (this.#keepsWork(`you took our code after ${place}`)) {
      // After several skips in a row, Undo still leads to the student's own code.
      if (!this.#before || this.#hasWork) this.#before = Object.fromEntries(bench.files.map(file => [file.title, file.text]));
      this.#replace(step, step.files, () => `The editor has our code after ${place}. Yours is kept under "Files".`, undo);
    }
  }

  /** @param {Step} step */
  #undo(step) {
    if (!this.#keepsWork('you went back to your own code')) return;
    // If the page was opened with our code in the editor, Undo can only return to that.
    this.#replace(step, this.#before, () => this.#hasWork
      ? 'The editor has your earlier code again. Any change that you made to ours is kept under "Files".'
      : 'The editor has our code of an earlier skip again. Your own versions are under "Files".');
    this.#before = undefined;
  }

  /** @param {WorkFile} file */
  #isOurs(file) {
    return this.bench.steps.all.some(step => step.files[file.title] === file.text);
  }

  /** Whether the editor has a file that is not ours. */
  get #hasWork() {
    return this.bench.files.some(file => !this.#isOurs(file));
  }

  /** Keeps each file with work of the student. Returns whether the browser has stored all of them, and otherwise says what to do. */
  #keepsWork(reason) {
    const refused = this.bench.files.filter(file => !this.#isOurs(file) && !file.keep(reason));
    if (refused.length) {
      this.bench.notify(`Your code is unchanged, because this browser cannot keep a copy of ${namesOf(refused)}: its storage is full or turned off. `
        + 'Under "Files", choose Download and then Reset, and try again.');
    }
    return refused.length === 0;
  }

  /** @param {Step} step @param {Record<string, string>} texts @param {() => string} notice describes the new texts @param {HTMLElement} [undo] */
  #replace(step, texts, notice, undo) {
    const {bench} = this;
    for (const file of bench.files) file.edit(texts[file.title]);
    const warning = ' This browser does not save your work, so download it before you leave the page.';
    bench.notifyUntilClosed(notice() + (bench.files.some(file => file.unsaved) ? warning : ''), undo);
    bench.run(bench.steps.stageOf(step).id);
  }
}
