// Does what ./lab raft skip does: replaces the student's files by ours after a step, and can undo that.
'use strict';

class Skip {
  /** @param {Workbench} bench */
  constructor(bench) {
    this.bench = bench;
  }

  /** Puts our files after a step into the editor, and checks the steps of its stage. @param {Step} step */
  to(step) {
    const {bench} = this;
    const before = Object.fromEntries(bench.files.map(file => [file.title, file.text]));
    const place = `step ${step.number} of chapter ${step.chapter}`;
    if (bench.files.every(file => file.text === step.files[file.title])) {
      bench.notify(`The editor already has our code after ${place}. Your earlier versions are under "Files".`);
    } else if (this.#keepsWork(`you took our code after ${place}`)) {
      const undo = button('Undo', () => this.#undo(step, before));
      this.#replace(step, step.files, `The editor has our code after ${place}. Yours is kept under "Files".`, undo);
    }
  }

  /** @param {Step} step @param {Record<string, string>} before the texts that our files have replaced */
  #undo(step, before) {
    if (!this.#keepsWork('you went back to your own code')) return;
    this.#replace(step, before, 'The editor has your earlier code again. Any change that you made to ours is kept under "Files".');
  }

  /** Keeps each file with work of the student. Returns whether the browser has stored all of them, and otherwise says what to do. */
  #keepsWork(reason) {
    const isOurs = file => this.bench.steps.all.some(step => step.files[file.title] === file.text);
    const refused = this.bench.files.filter(file => !isOurs(file) && !file.keep(reason));
    if (refused.length) {
      this.bench.notify(`Your code is unchanged, because this browser cannot keep a copy of ${namesOf(refused)}: its storage is full or turned off. `
        + 'Under "Files", choose Download and then Reset, and try again.');
    }
    return refused.length === 0;
  }

  /** @param {Step} step @param {Record<string, string>} texts @param {string} notice @param {HTMLElement} [undo] */
  #replace(step, texts, notice, undo) {
    const {bench} = this;
    for (const file of bench.files) file.edit(texts[file.title]);
    const warning = ' This browser does not save your work, so download it before you leave the page.';
    bench.notify(bench.files.some(file => file.unsaved) ? notice + warning : notice, undo);
    bench.run(bench.steps.stageOf(step).id);
  }
}
