// Does what ./lab raft start does: fills the empty files of "Your own Raft" from the lesson before.
'use strict';

/**
 * @typedef {object} Origin the lesson before, from which the files of this lesson start
 * @property {number} lesson its number
 * @property {string} file the name of the student's file in that lesson
 * @property {string} ours our solution of that lesson
 * @property {string} unwritten a line that a file contains until the student has begun to write a Raft
 */

class StartBar {
  /** @param {Workbench} bench @param {Origin} origin */
  constructor(bench, origin) {
    Object.assign(this, {bench, origin});
    $('start-mine').textContent = `Start from your lesson ${origin.lesson}`;
    $('start-mine').onclick = () => this.start(true);
    $('start-ours').textContent = `Start from our lesson ${origin.lesson}`;
    $('start-ours').onclick = () => this.start(false);
    for (const file of bench.files) file.doc.on('change', () => this.#show());
    store.watch(() => this.#show());
    // An upload may have brought the file of the lesson before.
    $('files-dialog').addEventListener('close', () => this.#show());
    this.#show();
  }

  /** The files that the student has not started. @returns {WorkFile[]} */
  get emptyFiles() {
    return this.bench.files.filter(file => !file.text.trim());
  }

  /** Fills the empty files, and leaves all others as they are. @param {boolean} mine whether to copy the student's file */
  async start(mine) {
    const {bench, origin} = this;
    const source = mine ? this.#mine() : origin.ours;
    if (!this.emptyFiles.length) return bench.notify('You have started this lesson already, so your code is unchanged. To start again, use Reset under "Files".');
    if (!source) return bench.notify(this.#advice());
    bench.runner.stop();
    try {
      const call = bench.runner.grader.call('start', [origin.lesson + 1, mine ? 'MyRaft.java' : 'PlainRaft.java', source]);
      const texts = JSON.parse(await bench.waitFor('Copying…', call));
      // The student may have typed in the meantime, so the empty files are determined again.
      const started = this.emptyFiles;
      for (const file of started) file.edit(texts[file.name]);
      if (started.length) bench.edit(started[0]);
      for (const file of started) file.doc.setCursor(0, 0);
    } catch (failure) {
      if (!(failure instanceof Stopped)) bench.notify(`The file could not be copied. ${failure.message}`);
    }
  }

  /** Returns the student's text of the lesson before, or '' if this browser has no Raft of that lesson. */
  #mine() {
    const text = store.get(`file:${this.origin.file}`, '');
    return text.trim() && !text.includes(this.origin.unwritten) ? text : '';
  }

  #advice() {
    return this.#mine()
      ? `Each lesson has its own copy of your Raft. Your file of lesson ${this.origin.lesson} stays as it is.`
      : `This browser has no Raft that you wrote in lesson ${this.origin.lesson}. Start from our solution, or upload your file under "Files".`;
  }

  /** Shows the bar while a file is empty. */
  #show() {
    $('start').hidden = !this.emptyFiles.length;
    $('start-advice').textContent = this.#advice();
    $('start-mine').hidden = !this.#mine();
    $('start-ours').classList.toggle('primary', !this.#mine());
  }
}
