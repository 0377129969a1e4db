// The dialog that downloads, uploads, resets and restores the student's files.
'use strict';

class FilesDialog {
  static MAX_UPLOAD_BYTES = 200_000;

  /**
   * @param {WorkFile[]} files
   * @param {string} sources the source root in a clone
   * @param {(file: WorkFile) => void} onReplaced
   */
  constructor(files, sources, onReplaced) {
    Object.assign(this, {files, sources, onReplaced});
    $('open-files').onclick = () => {
      this.#show('');
      $('files-dialog').showModal();
    };
    $('close-files').onclick = () => $('files-dialog').close();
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
    const versions = file.versions.map(({text, time, reason}) => el('li', {},
      el('span', {}, `${new Date(time).toLocaleString()}, before ${reason} (${text.trimEnd().split('\n').length} lines)`),
      button('Restore', replacing(text, 'you restored another version', `${file.title} is restored.`))));
    return el('section', {ariaLabel: file.title},
      el('h3', {}, file.title),
      el('p', {className: 'soft'}, 'In a clone, save it as ', el('code', {}, this.sources + file.name)),
      el('p', {className: 'actions'},
        button('Download', () => download(file), 'primary'),
        button('Reset', replacing(file.starter, 'the reset', `${file.title} is reset. You can restore your earlier version.`))),
      file.unsaved && el('p', {className: 'note'}, 'The storage of this browser is full or turned off, so this file or its earlier versions are lost when you leave the page. ',
        'Download the file. To download an earlier version, restore it first.'),
      versions.length > 0 && [el('h4', {}, 'Earlier versions'), el('ul', {}, versions)]);
  }

  #replace(file, text, reason) {
    if (text === file.text) return;
    file.replace(text, reason);
    this.onReplaced(file);
  }

  /** Puts an uploaded file into the editor, and returns a sentence about the result. @param {File} upload */
  async #upload(upload) {
    if (upload.size > FilesDialog.MAX_UPLOAD_BYTES) {
      const wanted = `Choose ${this.files.map(file => file.title).join(' or ')}.`;
      return `${upload.name} has more than ${FilesDialog.MAX_UPLOAD_BYTES / 1000} kB. ${wanted}`;
    }
    let text;
    try {
      text = decode(new Uint8Array(await upload.arrayBuffer()));
    } catch (failure) {
      return `${upload.name} cannot be read: ${failure.message}`;
    }
    // A browser renames a second download, so the class that the file declares decides, and not its name.
    const code = withoutCommentsAndStrings(text);
    const className = file => file.title.replace('.java', '');
    const declares = file => new RegExp(`\\bclass\\s+${className(file)}\\b`).test(code);
    const candidates = this.files.filter(declares);
    const file = candidates.find(candidate => candidate.title === upload.name) ?? candidates[0];
    if (!file) return `${upload.name} does not declare the class ${this.files.map(className).join(' or ')}, so your code is unchanged.`;
    this.#replace(file, text, 'the upload');
    return `${upload.name} is in the editor as ${file.title}.`;
  }
}

/** @param {WorkFile} file */
function download(file) {
  const href = URL.createObjectURL(new Blob([file.text], {type: 'application/octet-stream'}));
  el('a', {href, download: file.title}).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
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
