// Gives commands and listings a copy button, and lets the keyboard scroll wide listings and tables.
'use strict';

const PROMPT = '$ ';

/** The time for which a copy button shows the result of a click. */
const COPY_RESULT_MILLIS = 2000;

/** Returns the text that a reader can paste: a terminal's commands without their output, or the code after a difference. */
function textToCopy(block) {
  if (block.matches('.difference')) {
    const lines = [...block.querySelectorAll('span:not(.removed)')];
    return lines.map(line => line.textContent.replace(/^[+ ]/, '')).join('\n');
  }
  const text = block.textContent.trimEnd();
  if (!text.startsWith(PROMPT)) return text;
  // A backslash at the end of a line continues the command.
  const commands = text.split(/(?<!\\)\n/).filter(line => line.startsWith(PROMPT));
  return commands.map(line => line.slice(PROMPT.length)).join('\n');
}

/** Puts a text on the clipboard, and returns whether the browser has allowed that. */
async function copyText(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // A page without HTTPS has no navigator.clipboard.
    const supplyText = event => {
      event.clipboardData.setData('text/plain', text);
      event.preventDefault();
    };
    addEventListener('copy', supplyText);
    const copied = document.execCommand('copy');
    removeEventListener('copy', supplyText);
    return copied;
  }
}

/** Wraps a block in an element with a copy button, and returns that element. @param {HTMLPreElement} block */
function withCopyButton(block) {
  const label = block.matches('.difference') ? 'Copy the new code' : 'Copy';
  const control = button(label, async () => {
    const result = await copyText(textToCopy(block)) ? 'Copied' : 'Not copied. Select the text instead.';
    control.textContent = result;
    announce(result);
    setTimeout(() => control.textContent = label, COPY_RESULT_MILLIS);
  }, 'copy');
  const listing = el('div', {className: 'listing'}, control);
  block.replaceWith(listing);
  listing.append(block);
  return listing;
}

/** Makes a block a stop of the Tab key while it is too wide. The observer also reports a block whose fold or chapter opens. */
const wideBlocks = new ResizeObserver(entries => {
  for (const {target} of entries) {
    if (target.scrollWidth > target.clientWidth) target.tabIndex = 0;
    else target.removeAttribute('tabindex');
  }
});

// This event follows highlight.js, which replaces some blocks.
addEventListener('DOMContentLoaded', () => {
  for (const block of all('article pre, main > pre.lines')) withCopyButton(block);
  for (const block of all('main :is(pre, table)')) wideBlocks.observe(block);
});
