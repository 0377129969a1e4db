// The student's files: saves each change, follows other tabs, and keeps replaced versions.
'use strict';

/** @typedef {{text: string, time: number, reason: string}} Version */

class WorkFile {
  static MAX_VERSIONS = 10;

  /** The text that this tab has last read from the storage or written to it. */
  #stored;

  /** Whether the editor is copying a change from another tab. Such a change is already saved. */
  #following = false;

  /**
   * @param {{name: string, starter: string}} file
   * @param {(notice: string) => void} notify shows a sentence above the editor
   */
  constructor({name, starter}, notify) {
    this.name = name;
    this.title = baseName(name);
    this.starter = starter;
    this.notify = notify;
    this.#stored = this.#read();
    this.doc = CodeMirror.Doc(this.#stored, JAVA_MODE);
    this.doc.on('change', () => this.#following || this.#save());
    store.watch(() => this.#follow());
  }

  /** Returns whether the browser has refused to store the text or the earlier versions of a file. */
  static isUnsaved(name) {
    return store.unsaved.has(`file:${name}`) || store.unsaved.has(`versions:${name}`);
  }

  /** Does what {@link replace} does, for a file that is not in the editor of this page. */
  static replaceStored(name, text, reason) {
    const old = store.get(`file:${name}`);
    if (old !== undefined) WorkFile.#addVersion(name, old, reason);
    store.set(`file:${name}`, text);
  }

  /** Returns the texts that {@link keep} has stored for a file, oldest first. @returns {Version[]} */
  static keptVersions(name) {
    return store.get(`kept:${name}`, []);
  }

  /** Does what {@link keep} does, for any text of any file. */
  static keepStored(name, text, reason) {
    const kept = WorkFile.keptVersions(name);
    return kept.some(version => version.text === text) || store.trySet(`kept:${name}`, [...kept, {text, time: Date.now(), reason}]);
  }

  static #addVersion(name, text, reason) {
    const others = store.get(`versions:${name}`, []).filter(version => version.text !== text);
    store.set(`versions:${name}`, [{text, time: Date.now(), reason}, ...others].slice(0, WorkFile.MAX_VERSIONS));
  }

  get text() {
    return this.doc.getValue();
  }

  /** Whether the browser has refused to store the present text or the earlier versions. */
  get unsaved() {
    return WorkFile.isUnsaved(this.name);
  }

  /** The replaced texts and the kept ones, newest first. @returns {Version[]} */
  get versions() {
    return [...store.get(`versions:${this.name}`, []), ...WorkFile.keptVersions(this.name)].sort((a, b) => b.time - a.time);
  }

  /** The different texts that other courses of this host have for this file. A site that has moved finds its work there. */
  get textsElsewhere() {
    return store.elsewhere(`file:${this.name}`).filter(({value}) => value !== this.text && value !== this.starter);
  }

  /**
   * Replaces the text, and keeps the present one as a version.
   * @param {string} reason completes "before ...", such as "the upload"
   */
  replace(text, reason) {
    if (text === this.text) return;
    this.#keepVersion(this.text, reason);
    this.edit(text);
  }

  /**
   * Keeps the present text, and returns whether the browser has stored it. No later version displaces a kept text.
   * @param {string} reason completes "before ..."
   */
  keep(reason) {
    return this.text === this.starter || WorkFile.keepStored(this.name, this.text, reason);
  }

  /** Changes only the part of the text that differs, so that the cursor and Undo keep working. */
  edit(text) {
    const old = this.text;
    const shorter = Math.min(old.length, text.length);
    let start = 0;
    while (start < shorter && old[start] === text[start]) start++;
    let end = 0;
    while (end < shorter - start && old.at(-1 - end) === text.at(-1 - end)) end++;
    this.doc.replaceRange(text.slice(start, text.length - end), this.doc.posFromIndex(start), this.doc.posFromIndex(old.length - end));
  }

  #read() {
    return store.get(`file:${this.name}`, this.starter);
  }

  #keepVersion(text, reason) {
    if (text !== this.starter) WorkFile.#addVersion(this.name, text, reason);
  }

  #save() {
    const found = this.#read();
    if (found !== this.#stored) {
      this.#keepVersion(found, 'this tab overwrote it');
      this.notify(`Another tab has changed ${this.title} at the same time. You can restore the other tab's text under "Files".`);
    }
    const failedBefore = store.unsaved.has(`file:${this.name}`);
    this.#stored = this.text;
    if (!store.set(`file:${this.name}`, this.text) && !failedBefore) {
      this.notify(`This browser does not save your work: its storage is full or turned off. Download ${this.title} before you leave the page.`);
    }
  }

  #follow() {
    // If the storage was cleared, the editor has the only copy of the work.
    if (store.get(`file:${this.name}`) === undefined && this.text !== this.starter) {
      this.#stored = this.starter;
      this.#save();
    }
    const found = this.#read();
    if (found === this.#stored) return;
    this.#stored = found;
    this.#following = true;
    this.edit(found);
    this.#following = false;
    this.notify(`Another tab has changed ${this.title}. The editor shows the new text, and Ctrl+Z undoes the change.`);
  }
}

/** Returns the texts of some files by their names. @param {WorkFile[]} files */
const textsOf = files => Object.fromEntries(files.map(file => [file.name, file.text]));
