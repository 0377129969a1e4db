// The panel below the editor: its tabs and its height.
'use strict';

const panel = {
  /** The height up to which a result enlarges the panel on a phone, in percent of the workbench. A few lines of code stay visible. */
  MAX_GROWN_PERCENT: 66,

  /** The share of the workbench that a result leaves to the editor beside a text. */
  MIN_EDITOR_PERCENT: 32,

  /** The height that the student has chosen, in percent of the workbench. */
  chosenPercent: Number($('splitter').ariaValueNow),

  /** @param {'task' | 'result' | 'hints' | 'solution'} name */
  show(name) {
    const focusedPanel = document.activeElement.closest('[role=tabpanel]');
    for (const tab of all('[role=tab]')) {
      const chosen = tab.id === `tab-${name}`;
      tab.ariaSelected = String(chosen);
      tab.tabIndex = chosen ? 0 : -1;
      $(tab.getAttribute('aria-controls')).hidden = !chosen;
    }
    if (name === 'result') this.grow();
    else this.shrink();
    if (focusedPanel?.hidden) $(`panel-${name}`).focus();
  },

  /** Scrolls to the panel, if the window is too low for the whole workbench. */
  reveal() {
    $('workbench').scrollTop = $('workbench').scrollHeight;
  },

  /** Makes the panel as high as the result needs, if the tab Result is shown. */
  grow() {
    const result = $('panel-result');
    if (result.hidden) return;
    this.shrink();
    if (result.scrollHeight <= result.clientHeight) return;
    const percent = pixels => 100 * pixels / $('workbench').clientHeight;
    const needed = Math.ceil(percent($('tabs').offsetHeight + result.scrollHeight));
    const isBesideText = $('workbench').offsetLeft > 0;
    const room = isBesideText ? Math.floor(percent($('panel').offsetHeight + $('editor').offsetHeight)) - this.MIN_EDITOR_PERCENT : this.MAX_GROWN_PERCENT;
    this.setHeight(Math.max(this.chosenPercent, Math.min(room, needed)));
  },

  /** Returns to the height that the student has chosen, so that the editor has room again. */
  shrink() {
    this.setHeight(this.chosenPercent);
  },

  /** @param {number} percent the panel's share of the height of the workbench */
  resize(percent) {
    const {ariaValueMin, ariaValueMax} = $('splitter');
    this.chosenPercent = Math.round(Math.min(Number(ariaValueMax), Math.max(Number(ariaValueMin), percent)));
    this.setHeight(this.chosenPercent);
  },

  setHeight(percent) {
    $('splitter').ariaValueNow = percent;
    $('panel').style.height = `${percent}%`;
  },
};

for (const tab of all('[role=tab]')) {
  tab.onclick = () => {
    panel.show(tab.id.replace('tab-', ''));
    panel.reveal();
  };
  tab.onkeydown = ({key}) => {
    const step = {ArrowLeft: -1, ArrowRight: 1}[key];
    if (!step) return;
    const tabs = all('[role=tab]:not([hidden])');
    const next = tabs.at((tabs.indexOf(tab) + step) % tabs.length);
    next.click();
    next.focus();
  };
}

$('splitter').onkeydown = event => {
  const step = {ArrowUp: 5, ArrowDown: -5}[event.key];
  if (!step) return;
  event.preventDefault();
  panel.resize(Number($('splitter').ariaValueNow) + step);
};

$('splitter').onpointerdown = down => {
  const splitter = $('splitter');
  const before = Number(splitter.ariaValueNow);
  down.preventDefault();
  splitter.setPointerCapture(down.pointerId);
  splitter.onpointermove = move => panel.resize(before + 100 * (down.clientY - move.clientY) / $('workbench').clientHeight);
  splitter.onlostpointercapture = () => splitter.onpointermove = null;
};

panel.show('task');
