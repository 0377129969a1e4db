// The editor: CodeMirror with a tab for each file, and the compiler's errors at their lines.
'use strict';

class Editor {
  /** The code that browsers report for a key that an input method handles. */
  static INPUT_METHOD_KEY_CODE = 229;

  /** The time after which a postponed redraw is tried again. */
  static REDRAW_RETRY_MILLIS = 100;

  /** @type {WorkFile} the file that the editor shows */
  file;

  /** @type {CompilerError[]} the errors of the latest check */
  #errors = [];

  /** The functions that remove the marks of the present errors. */
  #erasers = [];

  /** Whether the student moves through the page with Tab, and has neither clicked nor pressed another key. */
  #tabbing = false;

  /** @param {WorkFile[]} files @param {Completion} completion */
  constructor(files, completion) {
    this.files = files;
    this.view = CodeMirror($('editor'), {
      mode: JAVA_MODE,
      theme: 'course',
      // The default style types into a hidden, empty field, in which a screen reader finds no text.
      inputStyle: 'contenteditable',
      // A screen reader can read only the lines that are drawn.
      viewportMargin: Infinity,
      screenReaderLabel: 'Java code. Press Escape to leave the editor',
      lineNumbers: true,
      lineWrapping: true,
      indentUnit: 2,
      tabSize: 2,
      // The list of errors takes up to this many pixels from the editor, and must not hide the cursor.
      cursorScrollMargin: 64,
      matchBrackets: true,
      autoCloseBrackets: true,
      continueComments: {continueLineComment: false},
      extraKeys: {
        'Tab': view => view.execCommand(view.somethingSelected() ? 'indentMore' : 'insertSoftTab'),
        'Shift-Tab': 'indentLess',
        'Ctrl-/': view => view.toggleComment({indent: true}),
        'Cmd-/': view => view.toggleComment({indent: true}),
        'Ctrl-Space': view => completion.show(view),
        'Esc': () => $('splitter').focus(),
      },
    });
    Object.assign(this.view.getInputField(), {role: 'textbox', ariaMultiLine: 'true', tabIndex: 0});
    this.#letTabPass();
    this.#takeInsertedTextAtOnce(completion);
    // In a low window, a result may have scrolled the editor out of view.
    this.view.on('keydown', () => $('editor').scrollIntoView({block: 'nearest'}));
    this.view.on('inputRead', (view, change) => completion.afterTyping(view, change.text.join('\n')));
    this.view.on('renderLine', (view, line, element) => {
      // A wrapped line continues to the right of its indentation.
      const hanging = CodeMirror.countColumn(line.text, null, 2) + 4;
      element.style.textIndent = `-${hanging}ch`;
      element.style.paddingLeft = `calc(${hanging}ch + 4px)`;
    });
    new ResizeObserver(() => this.#afterComposition(() => this.view.refresh())).observe($('editor'));
    fill($('file-tabs'), files.map(file => button(file.title, () => this.show(file), 'quiet')));
    this.show(files[0]);
  }

  /** Lets Tab and Shift+Tab leave the editor if they have led into it. Otherwise, these keys would stop there and indent the code. */
  #letTabPass() {
    addEventListener('pointerdown', () => this.#tabbing = false, true);
    addEventListener('keydown', event => {
      if (event.key === 'Shift') return;
      this.#tabbing = event.key === 'Tab' && (this.#tabbing || !$('editor').contains(event.target));
      event.codemirrorIgnore = this.#tabbing;
    }, true);
  }

  /** Takes the text of dictation or an input method. CodeMirror would read it after a delay, and lose it if a key came first. */
  #takeInsertedTextAtOnce(completion) {
    // A phone's keyboard tracks the field, and expects the browser to insert the text.
    if (matchMedia('(pointer: coarse)').matches) return;
    this.view.getInputField().addEventListener('beforeinput', event => {
      if (event.inputType !== 'insertText' || event.isComposing || !event.data) return;
      event.preventDefault();
      this.view.replaceSelection(event.data, 'end', '+input');
      completion.afterTyping(this.view, event.data);
    });
    this.view.on('keydown', (view, event) => {
      const {input} = view.display; // CodeMirror has no public method that ends a composition.
      if (!input.composing?.done || event.keyCode === Editor.INPUT_METHOD_KEY_CODE) return;
      input.forceCompositionEnd();
    });
  }

  /**
   * Redraws lines as soon as CodeMirror has read the text of an input method. Until then, that text is only in the page,
   * and a redraw would erase it.
   * @param {() => void} redraw
   */
  #afterComposition(redraw) {
    const {composing, readDOMTimeout} = this.view.display.input; // CodeMirror has no public method for this state.
    const hasUnreadText = (composing && !composing.done) || readDOMTimeout !== null;
    if (hasUnreadText) setTimeout(() => this.#afterComposition(redraw), Editor.REDRAW_RETRY_MILLIS);
    else redraw();
  }

  /** @param {string} name a path or only the name of a file */
  fileNamed(name) {
    return this.files.find(file => file.title === baseName(name ?? ''));
  }

  /** @param {WorkFile} file */
  show(file) {
    if (file !== this.file) this.view.swapDoc(file.doc);
    this.file = file;
    [...$('file-tabs').children].forEach((tab, index) => tab.ariaPressed = String(this.files[index] === file));
  }

  /** Puts the cursor at the first character of a line, which is counted from 1. */
  goTo(file, line) {
    this.show(file);
    this.view.refresh();
    this.view.setCursor(line - 1, Math.max(0, (file.doc.getLine(line - 1) ?? '').search(/\S/)));
    this.view.scrollIntoView(null, 80);
    this.view.focus();
  }

  /** Returns the offset at which a file declares a method, or -1. */
  static declarationOf(file, method) {
    return withoutCommentsAndStrings(file.text).search(new RegExp(`(?<=[\\w>\\]]\\s+)(?<!\\breturn\\s+)${method}\\s*\\([^;{]*\\{`));
  }

  /** Shows a method with its comment, and puts the cursor into its body. */
  goToMethod(file, method) {
    const at = Editor.declarationOf(file, method);
    if (at < 0) return;
    const body = file.doc.posFromIndex(file.text.indexOf('{', at)).line + 1;
    this.goTo(file, body + 1);
    // The placeholder comment is selected, so that the student's first keystroke replaces it.
    if (file.doc.getLine(body)?.includes('// Write your own code here')) this.view.extendSelection(this.view.getCursor(), {line: body});
    const {clientHeight} = this.view.getScrollInfo();
    this.view.scrollTo(null, this.view.heightAtLine(body + 6, 'local') - clientHeight);
  }

  /** Returns a button that leads to a line, if the line is in one of the student's files. */
  linkTo(name, line) {
    const file = this.fileNamed(name);
    return file && line > 0 && button(`${file.title}:${line}`, () => this.goTo(file, line), 'place');
  }

  /** @param {CompilerError[]} errors the errors of the present texts */
  showErrors(errors) {
    this.#errors = errors;
    this.#afterComposition(() => this.#markErrors());
    const before = $('errors').textContent;
    fill($('errors'), errors.map(error => this.errorItem(error)));
    if (errors.length && $('errors').textContent !== before) announce(`Error 1 of ${errors.length}: ${$('errors').firstChild.textContent}`);
  }

  #markErrors() {
    this.#erasers.splice(0).forEach(erase => erase());
    for (const error of this.#errors) {
      const doc = this.fileNamed(error.file)?.doc;
      if (!doc || error.line < 1 || error.line > doc.lineCount()) continue;
      const line = doc.addLineClass(error.line - 1, 'wrap', 'error-line');
      const [from, to] = error.from >= 0
        ? [doc.posFromIndex(error.from), doc.posFromIndex(Math.max(error.to, error.from + 1))]
        : [{line: error.line - 1, ch: Math.max(0, line.text.search(/\S/))}, {line: error.line - 1, ch: line.text.length}];
      const mark = doc.markText(from, to, {className: 'error-text', attributes: {title: error.message}});
      this.#erasers.push(() => {
        mark.clear();
        doc.removeLineClass(line, 'wrap', 'error-line');
      });
    }
  }

  /** @param {CompilerError} error */
  errorItem(error) {
    return el('li', {}, this.linkTo(error.file, error.line), ' ', error.message);
  }
}
