// The panel below the editor: its tabs and its height.
'use strict';

const panel = {
  /** @param {'task' | 'result' | 'hints' | 'solution'} name */
  show(name) {
    for (const tab of all('[role=tab]')) {
      const chosen = tab.id === `tab-${name}`;
      tab.ariaSelected = String(chosen);
      tab.tabIndex = chosen ? 0 : -1;
      $(tab.getAttribute('aria-controls')).hidden = !chosen;
    }
  },

  /** @param {number} percent the panel's share of the height of the workbench */
  resize(percent) {
    const {ariaValueMin, ariaValueMax} = $('splitter');
    const height = Math.round(Math.min(Number(ariaValueMax), Math.max(Number(ariaValueMin), percent)));
    $('splitter').ariaValueNow = height;
    $('panel').style.height = `${height}%`;
  },
};

for (const tab of all('[role=tab]')) {
  tab.onclick = () => panel.show(tab.id.replace('tab-', ''));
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
