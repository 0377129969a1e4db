// Colours differences, and Java code outside the editor with the editor's tokenizer.
'use strict';

const JAVA_MODE = 'text/x-java';

/** Returns the nodes of each line of some Java code. @param {string} text @returns {(Node | string)[][]} */
function colouredLines(text) {
  const lines = [[]];
  CodeMirror.runMode(text, JAVA_MODE, (token, style) => {
    if (token === '\n') lines.push([]);
    else lines.at(-1).push(style ? el('span', {className: `cm-${style}`}, token) : token);
  });
  return lines;
}

/** Returns a line that continues to the right of its indentation if the column is too narrow. @param {(Node | string)[]} tokens */
function wrappingLine(tokens) {
  const line = el('span', {className: 'wrapping'}, tokens, '\n');
  line.style.setProperty('--hanging', `${CodeMirror.countColumn(line.textContent, null, 2) + 4}ch`);
  return line;
}

/** @param {string} text */
const javaBlock = text => el('pre', {}, el('code', {}, colouredLines(text).map(line => [line, '\n'])));

/** Returns the lines of a difference, coloured by their first character. @param {string[]} lines */
function differenceBlock(lines) {
  const kind = line => ({'+': 'added', '-': 'removed'})[line[0]] ?? '';
  return el('pre', {className: 'difference'}, lines.map(line => el('span', {className: kind(line)}, line || ' ')));
}

for (const code of all('code.language-diff')) code.parentElement.replaceWith(differenceBlock(code.textContent.trimEnd().split('\n')));

for (const code of all('code.language-java')) {
  const lines = colouredLines(code.textContent.trimEnd());
  // On the page of a source file, each line is an element that links point to. These elements must stay.
  if (code.childElementCount) lines.forEach((line, index) => fill(code.children[index], line));
  else fill(code, lines.map(wrappingLine));
}
