// Builds elements. Strings always become text, so nothing that a student writes becomes markup.
'use strict';

/** The relative path from this page to the root of the site, such as "../". */
const ROOT = document.body.dataset.root;

/** @param {string} id */
const $ = id => document.getElementById(id);

/** @param {string} selector */
const all = selector => [...document.querySelectorAll(selector)];

/**
 * Returns a new element.
 * @param {string} tag
 * @param {object} properties such as `className` or `onclick`
 * @param {...*} children nodes, strings and arrays of them. Other values are left out.
 */
function el(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  fill(element, ...children);
  return element;
}

/** Replaces the children of an element. If a child had the focus, the surrounding area takes it. See {@link el}. */
function fill(element, ...children) {
  const hadFocus = element.contains(document.activeElement);
  element.replaceChildren(...children.flat(Infinity).filter(child => child instanceof Node || typeof child === 'string'));
  if (hadFocus) element.closest('[tabindex]')?.focus();
}

/** @param {string} label @param {() => void} action @param {string} [className] */
const button = (label, action, className = '') => el('button', {className, onclick: () => action()}, label);

/** Returns the last part of a path. @param {string} path */
const baseName = path => path.slice(path.lastIndexOf('/') + 1);

/** Says a sentence to a screen reader. The new element makes a repeated sentence count as a change. @param {string} sentence */
const announce = sentence => fill($('announcement'), el('p', {}, sentence));
