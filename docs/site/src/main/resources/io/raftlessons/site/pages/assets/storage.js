// Keeps values in the browser's localStorage, which other sites of the same host may share.
'use strict';

const store = {
  PREFIX: 'raft-in-five-lessons:',

  /** The values that the browser has refused to store. They last until the page is closed. */
  unsaved: new Map(),

  /** Returns a stored value, or `otherwise` if there is none or the storage cannot be read. */
  get(key, otherwise) {
    if (this.unsaved.has(key)) return this.unsaved.get(key);
    try {
      return JSON.parse(localStorage.getItem(this.PREFIX + key)) ?? otherwise;
    } catch {
      return otherwise;
    }
  },

  /** Stores a value, and returns whether the browser has accepted it. */
  set(key, value) {
    try {
      localStorage.setItem(this.PREFIX + key, JSON.stringify(value));
      this.unsaved.delete(key);
      return true;
    } catch {
      this.unsaved.set(key, value);
      return false;
    }
  },

  /** Calls a function whenever another tab may have changed a value. @param {() => void} listener */
  watch(listener) {
    addEventListener('storage', listener);
    // A page receives no events while the browser keeps it for the Back button.
    addEventListener('pageshow', listener);
  },
};
