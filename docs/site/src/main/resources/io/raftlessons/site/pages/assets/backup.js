// Protects the work of all lessons from a browser that deletes its storage, as Safari does after
// seven days without a visit. Asks for persistent storage, and downloads and uploads all files as one zip file.
'use strict';

/** @typedef {{bench: string, name: string, path: string}} CourseFile a student's file, with its workbench and its path in a clone */

class Backup {
  static ZIP_NAME = 'my-raft-lessons.zip';

  /** The entry of the zip file that holds the verdicts, by workbench. */
  static PROGRESS = 'progress.json';

  /** A line that MyRaft contains until the student has begun to write it. */
  static UNWRITTEN = 'public void tick() {}';

  /** The browser's answer to the request for persistent storage, or undefined before the request. */
  #persistent;

  /**
   * @param {CourseFile[]} courseFiles the files of all lessons
   * @param {WorkFile[]} files the files in the editor of this page
   */
  constructor(courseFiles, files) {
    Object.assign(this, {courseFiles, files});
    $('backup-download').onclick = () => this.downloadAll();
    for (const file of files) file.doc.on('change', () => this.#show());
    store.watch(() => this.#show());
    this.#show();
  }

  /** Downloads the files that the student has worked on, and the progress. Returns a sentence about the result. */
  downloadAll() {
    const work = this.#work();
    if (!work.length) return 'You have not changed any file yet.';
    const verdicts = Object.fromEntries(work.map(({bench}) => [bench, progress.of(bench)]));
    const entries = [...work.map(({path, text}) => [path, text]), ...this.#keptEntries(), [Backup.PROGRESS, JSON.stringify(verdicts)]];
    this.#download(Backup.ZIP_NAME, zip.write(entries, new Date()), work);
    return `${Backup.ZIP_NAME} contains ${namesOf(work)}, and your progress.`;
  }

  /** @param {WorkFile} file */
  download(file) {
    this.#download(file.title, file.text, [file]);
  }

  /**
   * Replaces the files that a zip file contains, and adds their kept versions and the progress of their lessons.
   * Returns a sentence about the result.
   * Throws before it changes anything if a present file or the progress is damaged.
   * @param {Uint8Array} bytes
   */
  async upload(bytes) {
    const entries = zip.entries(bytes);
    const read = async entry => entry && decode(await entry.read(FilesDialog.MAX_FILE_BYTES));
    // Safari unpacks a download. If the student packs the folder again, the paths have another beginning.
    const verdicts = JSON.parse(await read(entries.find(({path}) => baseName(path) === Backup.PROGRESS)) ?? '{}');
    const candidates = [];
    for (const entry of entries.filter(({path}) => this.courseFiles.some(({name}) => baseName(name) === baseName(path)))) {
      const original = await read(entry);
      const text = inSharedPackage(original);
      // As in a clone, the MyRaft of lesson 1 counts until the student has written that of lesson 2.
      const rank = text.includes(Backup.UNWRITTEN) ? 0 : text === original ? 2 : 1;
      candidates.push({...this.fileFor(entry.path, text), text, rank});
    }
    const best = name => candidates.filter(file => file.name === name).sort((a, b) => b.rank - a.rank)[0];
    const found = candidates.filter(file => file === best(file.name));
    if (!found.length) return 'The zip file contains no file of this course, so your code is unchanged.';
    const kept = [];
    // An unreadable earlier version must not keep the student from the present code.
    let leftOut = '';
    for (const file of this.courseFiles) {
      for (const entry of entries.filter(({path}) => path.replace(/\d+\.txt$/, '').endsWith(keptPrefix(file)))) {
        try {
          kept.push({...file, text: await read(entry)});
        } catch (error) {
          leftOut = ` Not all earlier versions are restored, so keep the zip file: ${error.message}`;
        }
      }
    }

    const changed = found.filter(({name, text}) => text !== store.get(`file:${name}`));
    for (const {name, text} of changed) {
      const open = this.files.find(file => file.name === name);
      if (open) open.replace(text, 'the upload');
      else WorkFile.replaceStored(name, text, 'the upload');
    }
    const benches = [...new Set(found.map(file => file.bench))];
    const withProgress = benches.filter(bench => progress.restore(bench, verdicts?.[bench]));
    const notKept = kept.filter(({name, text}) => !WorkFile.keepStored(name, text, 'you downloaded the zip file'));
    this.#show();
    const refused = [
      namesOf(found.filter(({name}) => WorkFile.isUnsaved(name))),
      withProgress.some(progress.isUnsaved) && 'your progress',
      notKept.length > 0 && 'your earlier versions',
    ].filter(Boolean);
    if (refused.length) return `The storage of this browser is full or turned off, so it has not saved ${refused.join(' and ')}. Keep the zip file.`;
    return `Restored from the zip file: ${namesOf(found)}. ${withProgress.length ? 'Your progress is restored too.' : 'The zip file contains no progress.'}${leftOut}`;
  }

  /** Stores an uploaded file of another lesson, and returns a sentence about the result. @param {CourseFile} file */
  uploadElsewhere(uploadName, file, text) {
    if (text !== store.get(`file:${file.name}`)) {
      WorkFile.replaceStored(file.name, text, 'the upload');
      progress.show();
    }
    if (WorkFile.isUnsaved(file.name)) return `The storage of this browser is full or turned off, so it has not saved ${uploadName}. Keep the file.`;
    return `${uploadName} has the package of lesson ${Number(/\d+/.exec(file.path))}, so it is saved as your file of that lesson. The editor is unchanged.`;
  }

  /**
   * Returns the file of the course that an uploaded file stands for. Four files are called MyRaft.java,
   * so the folders of the path decide, or else the declared package.
   * @param {string} path ends with the name of a file of the course
   * @param {string} text
   * @returns {CourseFile}
   */
  fileFor(path, text) {
    const declared = /\bpackage\s+([\w.]+)/.exec(withoutCommentsAndStrings(text))?.[1].replaceAll('.', '/');
    const namesakes = this.courseFiles.filter(({name}) => baseName(name) === baseName(path));
    return namesakes.find(({name}) => path.endsWith(name))
      ?? namesakes.find(({name}) => name === `${declared}/${baseName(path)}`)
      ?? namesakes.find(({name}) => this.files.some(open => open.name === name))
      ?? namesakes[0];
  }

  /** Returns the files that the student has worked on, with their texts. An empty file would keep ./lab raft start from copying. */
  #work() {
    return this.courseFiles.map(file => ({...file, text: store.get(`file:${file.name}`)})).filter(({text}) => text);
  }

  /** Returns the path and the text of each kept version. The names do not end with ".java", so that no compiler or grader reads them. */
  #keptEntries() {
    return this.courseFiles.flatMap(file => WorkFile.keptVersions(file.name).map(({text}, index) => [`${keptPrefix(file)}${index + 1}.txt`, text]));
  }

  #download(name, content, files) {
    const href = URL.createObjectURL(new Blob([content], {type: 'application/octet-stream'}));
    el('a', {href, download: name}).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
    for (const file of files) store.set(`download:${file.name}`, {time: Date.now(), checksum: crc32(utf8(file.text))});
    this.#show();
  }

  /** Shows the time of the last download below the editor, unless the browser has agreed to keep the storage. */
  async #show() {
    const work = this.#work();
    // Firefox passes the request on to the student, so the page asks only when there is work to keep.
    if (!work.length) return;
    const downloads = work.map(({name}) => store.get(`download:${name}`));
    const last = Math.max(...downloads.map(download => download?.time ?? 0));
    const complete = work.every(({text}, index) => downloads[index]?.checksum === crc32(utf8(text)));
    const time = new Date(last).toLocaleString([], {dateStyle: 'medium', timeStyle: 'short'});
    $('last-download').textContent = `Last download: ${last ? time : 'never'}${last && !complete ? ', changed since' : ''}.`;
    // A phone has no room for both the warning and a date.
    $('backup-warning').classList.toggle('wide', last > 0);
    $('backup').classList.toggle('due', !complete);
    if (this.#persistent) return;
    // The reminder does not wait for the answer, because the student may never answer Firefox's question.
    $('backup').hidden = false;
    this.#persistent = store.persist();
    $('backup').hidden = await this.#persistent;
  }
}

/** Returns how the paths of a file's kept versions begin in the zip file. @param {CourseFile} file */
const keptPrefix = ({name, path}) => `kept/${path.split('/')[0]}/${baseName(name).replace('.java', '')}-`;

/** Moves a file of a clone's lesson 1 into the package of lesson 2, because the site has one MyRaft for both lessons. */
const inSharedPackage = text => text.replace(/\b(io\.raftlessons\.emptypage)\.lesson1\b/g, '$1');

/** Returns the names of some files as a list for a sentence. @param {{name: string}[]} files */
const namesOf = files => files.map(({name}) => baseName(name.replace(/lesson(\d)\/(.*)/, '$2 of lesson $1'))).join(', ');
