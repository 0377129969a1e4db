// The dialog that downloads, uploads, resets and restores the student's files.
'use strict';

class FilesDialog {
  static MAX_FILE_BYTES = 200_000;
  static MAX_ZIP_BYTES = 5_000_000;

  /**
   * @param {WorkFile[]} files
   * @param {string} sources the source root in a clone
   * @param {Backup} backup
   * @param {(file: WorkFile) => void} onReplaced
   */
  constructor(files, sources, backup, onReplaced) {
    Object.assign(this, {files, sources, backup, onReplaced});
    $('open-files').onclick = () => {
      this.#show('');
      $('files-dialog').showModal();
    };
    $('close-files').onclick = () => $('files-dialog').close();
    $('download-all').onclick = () => this.#show(backup.downloadAll());
    $('upload').onclick = () => $('upload-input').click();
    $('upload-input').onchange = async ({target}) => {
      const messages = [];
      for (const upload of [...target.files]) messages.push(await this.#upload(upload));
      target.value = ''; // otherwise the same file cannot be chosen again
      this.#show(messages.join(' '));
    };
  }

  #show(message) {
    fill($('file-list'), this.files.map(file => this.#section(file)));
    $('files-message').textContent = message;
  }

  #section(file) {
    const replacing = (text, reason, message) => () => {
      this.#replace(file, text, reason);
      this.#show(message);
      $('close-files').focus();
    };
    const restorable = (text, origin) => el('li', {},
      el('span', {}, `${origin} (${text.trimEnd().split('\n').length} lines)`),
      button('Restore', replacing(text, 'you restored another version', `${file.title} is restored.`)));
    const versions = file.versions.map(({text, time, reason}) => restorable(text, `${new Date(time).toLocaleString()}, before ${reason}`));
    const elsewhere = file.textsElsewhere.map(({path, value}) => restorable(value, path ? `The course at ${path}` : 'An older version of the site'));
    return el('section', {ariaLabel: file.title},
      el('h3', {}, file.title),
      el('p', {className: 'soft'}, 'In a clone, save it as ', el('code', {}, this.sources + file.name)),
      el('p', {className: 'actions'},
        button('Download', () => this.backup.download(file)),
        button('Reset', replacing(file.starter, 'the reset', `${file.title} is reset. You can restore your earlier version.`))),
      file.unsaved && el('p', {className: 'note'}, 'The storage of this browser is full or turned off, so this file or its earlier versions are lost when you leave the page. ',
        'Download the file. To download an earlier version, restore it first.'),
      versions.length > 0 && [el('h4', {}, 'Earlier versions'), el('ul', {}, versions)],
      elsewhere.length > 0 && [el('h4', {}, 'Also saved in this browser'), el('ul', {}, elsewhere)]);
  }

  #replace(file, text, reason) {
    if (text === file.text) return;
    file.replace(text, reason);
    this.onReplaced(file);
  }

  /** Takes an uploaded Java file or zip file, and returns a sentence about the result. @param {File} upload */
  async #upload(upload) {
    try {
      const isZip = zip.isZip(new Uint8Array(await upload.slice(0, 4).arrayBuffer()));
      const maxBytes = isZip ? FilesDialog.MAX_ZIP_BYTES : FilesDialog.MAX_FILE_BYTES;
      if (upload.size > maxBytes) {
        return `${upload.name} has more than ${maxBytes / 1000} kB. Choose ${namesOf(this.files)} or ${Backup.ZIP_NAME}.`;
      }
      const bytes = new Uint8Array(await upload.arrayBuffer());
      return isZip ? await this.backup.upload(bytes) : this.#uploadJava(upload, inSharedPackage(decode(bytes)));
    } catch (failure) {
      return `${upload.name} cannot be read, so your code is unchanged: ${failure.message}`;
    }
  }

  /** Puts the text of an uploaded file into the editor, and returns a sentence about the result. */
  #uploadJava(upload, text) {
    // A browser renames a second download, so the declared class selects the file to replace, and the file name only breaks a tie.
    const code = withoutCommentsAndStrings(text);
    const className = file => file.title.replace('.java', '');
    const declares = file => new RegExp(`\\bclass\\s+${className(file)}\\b`).test(code);
    const candidates = this.files.filter(declares);
    const file = candidates.find(candidate => candidate.title === upload.name) ?? candidates[0];
    if (!file) return `${upload.name} does not declare the class ${this.files.map(className).join(' or ')}, so your code is unchanged.`;
    const meant = this.backup.fileFor(file.title, text);
    if (meant.name !== file.name) return this.backup.uploadElsewhere(upload.name, meant, text);
    this.#replace(file, text, 'the upload');
    return `${upload.name} is in the editor as ${file.title}.`;
  }
}

/** Decodes a file by the rules of the class TextFile, which ./lab uses. @param {Uint8Array} bytes */
function decode(bytes) {
  const [first, second] = bytes;
  let encoding = 'utf-8';
  if ((first === 0xFE && second === 0xFF) || first === 0) encoding = 'utf-16be';
  else if ((first === 0xFF && second === 0xFE) || second === 0) encoding = 'utf-16le';
  else if (!(first === 0xEF && second === 0xBB) && !isUtf8(bytes)) encoding = 'windows-1252';
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
}

function isUtf8(bytes) {
  try {
    new TextDecoder('utf-8', {fatal: true}).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
