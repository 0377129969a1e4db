// The list of names that opens while the student types, with the documentation of the chosen name.
'use strict';

class Completion {
  static MAX_ITEMS = 150;

  /** The given types. The list is empty until they are loaded. @type {Type[]} */
  #types = [];

  /** @param {string} program */
  constructor(program) {
    this.program = program;
  }

  /** Loads the given types, unless they are loaded. */
  async load() {
    if (!this.#types.length) this.#types = JSON.parse(await (await unpacked(`${this.program}-completion`)).text()).types;
  }

  /** Opens the list after a dot. Typing a word does not open the list, because Enter would then choose a name instead of ending the line. */
  afterTyping(view, typed) {
    if (typed === '.' && !/comment|string|number/.test(view.getTokenTypeAt(view.getCursor()) ?? '')) this.show(view);
  }

  show(view) {
    view.showHint({hint: () => this.#list(view), completeSingle: false, closeCharacters: /[^\w]/});
  }

  #list(view) {
    const to = view.getCursor();
    const typed = /\w*$/.exec(view.getLine(to.line).slice(0, to.ch))[0];
    const from = {line: to.line, ch: to.ch - typed.length};
    const candidates = new JavaScope(this.#types, view.getValue(), view.indexFromPos(from)).candidates();
    const position = member => member.name.toLowerCase().indexOf(typed.toLowerCase());
    const matching = [
      ...candidates.filter(member => member.name.startsWith(typed)),
      ...candidates.filter(member => !member.name.startsWith(typed) && (position(member) === 0 || (position(member) > 0 && typed.length > 2)))];
    const result = {from, to, list: matching.slice(0, Completion.MAX_ITEMS).map(member => this.#item(member))};
    CodeMirror.on(result, 'select', (item, element) => {
      const list = element.parentElement;
      list.ariaLabel = 'Completions';
      this.#document(item.member, list, view.cursorCoords(true, 'window'));
    });
    for (const event of ['close', 'update']) CodeMirror.on(result, event, () => $('documentation')?.remove());
    return result;
  }

  /** @param {Member} member */
  #item(member) {
    return {
      member,
      text: member.name,
      render: element => fill(element, member.name, el('small', {}, `${parametersOf(member)}  ${member.type}`)),
      hint: (view, {from, to}) => {
        const call = member.kind === 'method' && view.getLine(to.line)[to.ch] !== '(';
        view.replaceRange(member.name + (call ? '()' : ''), from, to, 'complete');
        if (call && member.parameters.length) view.execCommand('goCharLeft');
        if (member.missingImport) addImport(view, member.missingImport);
      },
    };
  }

  /** Shows the documentation of a member above or below the list, away from the cursor's line. */
  #document(member, list, cursor) {
    $('documentation')?.remove();
    if (!member.doc) return;
    const box = el('div', {id: 'documentation', role: 'status'}, el('code', {}, member.name + parametersOf(member)), member.doc);
    document.body.append(box);
    const {left, top, bottom, width} = list.getBoundingClientRect();
    const boxWidth = Math.min(Math.max(width, 420), innerWidth - 16);
    box.style.width = `${boxWidth}px`;
    box.style.left = `${Math.max(8, Math.min(left, innerWidth - boxWidth - 20))}px`;
    const fitsBelow = bottom + box.offsetHeight + 4 < innerHeight && top > cursor.top;
    box.style.top = `${fitsBelow ? bottom + 4 : Math.max(0, top - box.offsetHeight - 26)}px`;
  }
}

/** @param {Member} member */
const parametersOf = ({kind, parameters}) => kind === 'method' ? `(${parameters.map(({type, name}) => `${type} ${name}`.trim()).join(', ')})` : '';

/** Adds an import at its place in the alphabet. @param {string} name the full name of a type */
function addImport(view, name) {
  const added = `import ${name};`;
  const lines = view.getValue().split('\n');
  const isImport = line => line.startsWith('import ');
  const first = lines.findIndex(isImport);
  if (first < 0) {
    view.replaceRange(`\n${added}\n`, {line: lines.findIndex(line => line.startsWith('package ')) + 1, ch: 0});
  } else {
    const before = lines.findLastIndex(line => isImport(line) && line < added);
    view.replaceRange(`${added}\n`, {line: Math.max(first, before + 1), ch: 0});
  }
}
