/* Lets the reader turn off the shortcuts of one character, which speech input can trigger by accident (WCAG 2.1.4). */
const shortcuts = {
  STORAGE_KEY: 'raft-in-five-lessons:single-key-shortcuts',
  checkbox: document.getElementById('single-keys'),

  /* Returns whether a key may act as a shortcut. Keys with a name, such as the arrows, always may. */
  allows(key) {
    return key.length > 1 || this.checkbox.checked;
  },

  load() {
    try {
      this.checkbox.checked = localStorage.getItem(this.STORAGE_KEY) !== 'false';
    } catch {
      // The storage is turned off, so the checkbox keeps its state.
    }
  },

  save() {
    try {
      localStorage.setItem(this.STORAGE_KEY, this.checkbox.checked);
    } catch {
      // The storage is full or turned off, so the choice lasts until the page is closed.
    }
  },
};
shortcuts.load();
shortcuts.checkbox.onchange = () => shortcuts.save();
addEventListener('storage', () => shortcuts.load());
