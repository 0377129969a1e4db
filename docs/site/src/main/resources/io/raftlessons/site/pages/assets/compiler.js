// Compiles the student's files in the worker of the program `compiler`.
'use strict';

/**
 * @typedef {object} CompilerError
 * @property {string} file
 * @property {number} line counted from 1
 * @property {number} from the offset in the text, or -1
 * @property {number} to the offset after the error, or -1
 * @property {string} message
 * @property {boolean} [isMissingPart] whether the class compiles, but lacks the interface or the constructor of its lesson
 *
 * @typedef {object} Compiled
 * @property {CompilerError[]} errors
 * @property {string[][]} loadArguments the arguments of a program's function `load`
 */

class Compiler {
  static PATIENCE_SECONDS = 60;

  #worker = new Program('compiler', Compiler.PATIENCE_SECONDS);

  /** The latest compilation. Run reuses its result if the files have not changed. */
  #latest = {key: '', result: undefined};

  /** @param {string} program the program against whose classes the files are compiled */
  constructor(program) {
    this.program = program;
  }

  /** @param {Record<string, string>} files the texts by their names @returns {Promise<Compiled>} */
  compile(files) {
    const key = JSON.stringify(files);
    if (key !== this.#latest.key) {
      const latest = this.#latest = {key, result: this.#compile(Object.keys(files), Object.values(files))};
      latest.result.catch(() => latest.key = '');
    }
    return this.#latest.result;
  }

  async #compile(names, texts) {
    // In another package, the grader would not find the class, and would blame its interface and its constructor.
    const misplaced = names.flatMap((name, index) => wrongPackage(name, texts[index]));
    if (misplaced.length) return {errors: misplaced, loadArguments: []};
    if (!this.#worker.setup.length) {
      const [signatures] = await Promise.all([unpacked(`${this.program}-signatures`), unpacked('compiler')]);
      this.#worker.setup = [['signatures', [await base64Of(signatures)]]];
    }
    const {errors, classes = {}} = JSON.parse(await this.#worker.call('compile', [names, texts]));
    return {errors, loadArguments: [names, texts, Object.keys(classes), Object.values(classes)]};
  }
}

/** Returns an error if a file with a class declares another package than its path has. @returns {CompilerError[]} */
function wrongPackage(file, text) {
  const code = withoutCommentsAndStrings(text);
  const wanted = file.slice(0, file.lastIndexOf('/')).replaceAll('/', '.');
  const found = /\bpackage\s+([\w.\s]+);/.exec(code);
  const declared = found?.[1].replace(/\s/g, '');
  // The compiler explains a declaration that it cannot read.
  if (found ? declared === wanted : /\bpackage\b/.test(code) || !/\bclass\b/.test(code)) return [];
  const message = `This file has ${found ? `the package ${declared}` : 'no package'}. On this page, it must begin with: package ${wanted};`;
  return [{file, line: code.slice(0, found?.index ?? 0).split('\n').length, from: -1, to: -1, message}];
}

/** @param {Blob} blob @returns {Promise<string>} */
function base64Of(blob) {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result.slice(reader.result.indexOf(',') + 1));
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(blob);
  });
}
