/* Creates and updates elements. Texts are inserted as text, never as HTML. */

const SVG_TAGS = new Set(['svg', 'g', 'rect', 'path', 'line', 'text', 'title']);

/** Creates an element. An attribute that begins with "on" is an event handler. */
function h(tag, attributes, ...children) {
  const element = SVG_TAGS.has(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes || {})) {
    if (name.startsWith('on')) {
      element[name] = value;
    } else if (value !== null && value !== undefined && value !== false) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...present(children));
  return element;
}

function present(children) {
  return children.flat(Infinity).filter(child => child !== null && child !== undefined && child !== false);
}

/**
 * Gives an element new content. Children that stay are changed in place and keep the focus. An element is not
 * changed into one with another id, because the focus would then be on something else.
 */
function show(parent, ...children) {
  const wanted = present(children).map(child => (child instanceof Node ? child : new Text(child)));
  wanted.forEach((next, i) => {
    const old = parent.childNodes[i];
    if (!old) {
      parent.append(next);
    } else if (old.nodeName !== next.nodeName || old.id !== next.id) {
      old.replaceWith(next);
    } else if (old instanceof Text) {
      if (old.data !== next.data) old.data = next.data;
    } else {
      update(old, next);
    }
  });
  while (parent.childNodes.length > wanted.length) parent.lastChild.remove();
}

function update(old, next) {
  for (const { name } of [...old.attributes]) {
    if (!next.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of next.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  old.onclick = next.onclick;
  show(old, ...next.childNodes);
}

const $ = id => document.getElementById(id);

/** Returns the colour of a term or an epoch, as a style attribute. */
const colour = epoch => `--c: var(--t${epoch % 8})`;

const list = texts => new Intl.ListFormat('en').format(texts);

const numberOf = name => name.replace('node-', '');

/** Turns a message of a node into a sentence. The name of a node keeps its small letter. */
const sentence = text => text.replace(/^(?!node-)./, first => first.toUpperCase()).replace(/\.?$/, '.');

const whole = number => Math.round(number).toLocaleString('en');

/** Returns a text such as "3 ms" or "1.2 s". */
function duration(millis) {
  return millis >= 1000 ? (millis / 1000).toFixed(1) + ' s' : (millis < 10 ? +millis.toFixed(1) : Math.round(millis)) + ' ms';
}

const clock = millis => new Date(millis).toTimeString().slice(0, 8);

/** Returns the time of day, and the date unless it is today. */
function dateAndTime(millis) {
  const date = new Date(millis);
  const today = date.toDateString() === new Date().toDateString();
  return (today ? '' : date.toLocaleDateString('en', { month: 'short', day: 'numeric' }) + ' ') + clock(millis);
}
