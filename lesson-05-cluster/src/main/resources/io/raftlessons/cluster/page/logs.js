/* The logs: who leads, the segments, and how far each node is. */

function showLogs() {
  const state = model.state;
  $('logs').className = state.members.length > 4 ? 'wide' : '';
  show($('groups'),
    h('table', { style: '--nodes: ' + state.members.length },
      h('thead', {}, h('tr', {}, h('th', { scope: 'col' }, 'log'),
        state.members.map(member => h('th', { scope: 'col' }, member.name)))),
      h('tbody', {}, groupsOf(state).map(group => logRow(state, group)))));
}

function logRow(state, group) {
  const leader = leaderOf(state, group);
  const end = Math.max(0, ...state.members.map(member => position(member, group).committed));
  return h('tr', {},
    h('th', { scope: 'row' },
      h('b', {}, group === 'raft' ? 'Raft group' : 'Partition ' + group),
      leader ? `: ${leader.node}, ${epochName(group, leader.epoch)}` : h('span', { class: 'bad' }, ': no leader known'),
      group === 'raft' ? null : chain(state, group, leader)),
    state.members.map(member => cell(member, group, leader, end)));
}

/** Returns the last committed and the last applied record that a node knows. */
function position(member, group) {
  const view = member.view || {};
  if (group === 'raft') {
    const log = view.log || {};
    return { committed: log.commit_index || 0, applied: log.applied_index || 0 };
  }
  const own = (view.partitions || [])[group] || {};
  return { committed: own.committed_lsn || 0, applied: own.applied_lsn || 0 };
}

/** Draws the newest known chain of a partition. */
function chain(state, group, leader) {
  const known = state.members
    .map(member => ((member.view || {}).partitions || [])[group])
    .filter(own => own && own.segments)
    .sort((a, b) => b.epoch - a.epoch)[0];
  const segments = known ? known.segments : [];
  const hidden = Math.max(0, segments.length - 5);
  return h('div', { class: 'chain' }, hidden ? h('span', { class: 'soft' }, `${hidden} + `) : null, segments.slice(hidden).map((segment, i) => {
    const last = i + hidden === segments.length - 1;
    const text = `${segment.leader} wrote records from ${segment.first_lsn} on ${segment.nodes.join(', ')}; epoch ${segment.epoch}`;
    return h('span', { class: 'segment' + (last ? ' open' : ''), style: colour(segment.epoch), title: text },
      `${segment.first_lsn}`, last && leader ? ' …' : null);
  }));
}

function cell(member, group, leader, end) {
  const { applied } = position(member, group);
  const behind = Math.max(0, end - applied);
  const leads = !isDown(member) && leader && leader.node === member.name;
  // The scale is logarithmic: a node that lacks 1,000 records still has a visible bar.
  const width = isDown(member) ? 0 : Math.max(4, 100 - 22 * Math.log10(1 + behind));
  return h('td', { class: leads ? 'leads' : '', 'data-node': member.name },
    h('div', { class: 'bar' }, h('i', { style: `${colour(leader ? leader.epoch : 0)}; width: ${width}%` })),
    isDown(member)
      ? h('span', { class: 'soft' }, applied ? 'was at ' + whole(applied) : 'unknown')
      : [h('span', { class: 'number' }, whole(applied)), behind > 0 ? [' ', h('span', { class: 'number soft' }, '−' + whole(behind))] : null],
    leads ? h('span', { class: 'soft' }, ' leads') : null);
}
