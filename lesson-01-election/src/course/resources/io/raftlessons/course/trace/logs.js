/* ---- the logs of all servers as strips ---- */
function places(log) {
  const cut = log.match(/after (\d+):(\d+)/), list = [];
  for (const x of log.replace(/after \S+ ?/, '').matchAll(/(\d+):(\d+)/g)) list.push([+x[1], +x[2]]);
  return {list, cut: cut ? +cut[1] : 0};
}

/* Returns the table of logs. `commands` has the command of an entry by "index:term", if it is known. */
function logs(state, before, nodes, commands = {}) {
  const all = Object.fromEntries(nodes.map(n => [n, places(state[n].log)]));
  const cuts = nodes.map(n => all[n].cut).filter(Boolean), indices = [...cuts, ...nodes.flatMap(n => all[n].list.map(x => x[0]))];
  const changes = n => (state[n].voterEntries || '').split(' ').filter(Boolean).map(Number);
  const hi = Math.max(1, ...indices), lo = Math.max(Math.min(hi, ...indices), hi - 9);
  const lead = NODES.filter(n => (state[n] || {}).role === 'LEADER' && !state[n].down).sort((a, b) => state[b].currentTerm - state[a].currentTerm)[0];
  let out = '<h2>Logs</h2><table class="logs"><thead><tr><th>';
  for (let i = lo; i <= hi + 1; i++) out += `<th scope="col">${i <= hi ? i : ''}`;
  for (let i = hi + 2; i < lo + 8; i++) out += '<th>';
  out += '</tr></thead>';
  for (const n of nodes) {
    const s = state[n], old = places((before[n] || {}).log || '[]').list.map(String), commit = +(s.commitIndex ?? (s.chain ? hi : 0)), disk = +(s.persisted || 0);
    const pr = lead && lead !== n && state[lead][n] ? state[lead][n].match(/next (\d+) match (\d+)/) : null;
    out += s.down ? `<tr class="down"><th scope="row">${esc(n)}<small>down</small></th>` : `<tr><th scope="row" title="commitIndex ${commit}, lastApplied ${esc(s.lastApplied || 0)}">${esc(n)}${n === lead ? '★' : ''}</th>`;
    for (let i = lo; i <= hi + 1; i++) {
      const entry = all[n].list.find(x => x[0] === i && (!s.down || i <= disk)), command = entry && commands[entry.join(':')], mark = pr ? (+pr[2] === i ? ' m' : '') + (+pr[1] === i ? ' x' : '') : '';
      if (entry) out += `<td class="e${i <= commit ? ' c' : ''}${i <= disk ? ' p' : ''}${old.includes(String(entry)) ? '' : ' new'}${mark}" style="--c:var(--t${entry[1] % 8})" title="entry ${i} of ${UNIT} ${entry[1]}${i <= commit ? ', committed' : ''}${i <= disk ? ', on disk' : ''}">${entry[1]}${changes(n).includes(i) ? '<sup>v</sup>' : ''}${command ? `<small>${esc(command)}</small>` : ''}`;
      else out += `<td class="${mark}">${i <= all[n].cut ? '▒' : ''}`;
    }
    out += '</tr>';
  }
  return out + '</table><p class="soft">Each cell is an entry and shows its ' + UNIT + (Object.keys(commands).length ? ', and below that a command that you have sent' : '') + '. The border is solid if the server knows that the entry is committed. The ' + UNIT + ' is underlined if the entry is on disk.'
    + (nodes.some(n => state[n].down) ? ' A server that is down keeps the entries on its disk.' : '')
    + (nodes.some(n => changes(n).length) ? ' An entry with a v changes the voters.' : '') + (cuts.length ? ' ▒ is in the snapshot.' : '') + '</p>';
}
