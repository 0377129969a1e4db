/* A card for each node. */

function showNodes() {
  const state = model.state;
  const leaders = new Map(groupsOf(state).map(group => [group, leaderOf(state, group)]));
  show($('nodes'), state.members.map(member => card(member, state.drills || {}, leaders)));
}

function card(member, drills, leaders) {
  const launched = (drills.nodes || []).find(node => node.name === member.name) || {};
  const down = isDown(member);
  const cut = !down && launched.isolated;
  const led = [...leaders].filter(([, leader]) => leader && leader.node === member.name);
  const rate = requestsPerSecond(member.name);
  const status = down ? statusWithoutAnswer(member, launched) : cut ? 'cut off' : 'running';
  // The buttons precede all text whose height can change, so that they stay under the pointer.
  return h('article', { id: member.name, class: 'node' + (down ? ' down' : cut ? ' cut' : ''), 'aria-label': member.name },
    h('h2', {}, member.name, h('small', {}, status + (member.suffrage === 'voter' ? '' : ', no vote'))),
    drills.allowed && actions(member.name, launched, cut),
    h('div', { class: 'chips' }, led.length ? leaderships(led) : h('span', { class: 'soft' }, down ? launched.end || member.failure : 'leads nothing')),
    h('p', { class: 'soft' }, rate === null ? null : whole(rate) + ' requests/s ', 'at ' + member.ingress));
}

function statusWithoutAnswer(member, launched) {
  if (launched.running === false) return 'stopped';
  if (launched.stopping) return 'stopping';
  // A process opens its admin port at the end of its start.
  if (launched.running && member.failure === 'no connection') return 'starting';
  return member.isAwaited ? 'unknown' : 'no answer';
}

/** Returns a text such as "leads Raft group and partitions 0 3", in which each group has the colour of its epoch. */
function leaderships(led) {
  const word = text => h('span', { class: 'soft' }, text + ' ');
  const chip = ([group, { epoch }]) => [
    h('span', { class: 'chip', style: colour(epoch), title: `${groupName(group)}, ${epochName(group, epoch)}` }, group === 'raft' ? 'Raft group' : String(group)), ' '];
  const raft = led.filter(([group]) => group === 'raft');
  const partitions = led.filter(([group]) => group !== 'raft');
  const noun = (raft.length ? 'and partition' : 'partition') + (partitions.length > 1 ? 's' : '');
  return [word('leads'), raft.map(chip), partitions.length ? word(noun) : null, partitions.map(chip)];
}

function actions(name, launched, cut) {
  const button = (action, text, title) =>
    h('button', { type: 'button', title, 'aria-label': `${text} ${name}`, 'aria-disabled': isPending(action, name) && 'true', onclick: click => drill(click, action, name) }, text);
  return h('div', { class: 'actions' }, launched.running
    ? [
        button('kill', 'Kill', 'Kill the process with SIGKILL, as in a crash'),
        cut
          ? button('heal', 'Reconnect', 'Connect the node to the others again')
          : button('isolate', 'Cut off', 'Drop all messages between this node and the others'),
        button('hand-over', 'Hand over', 'Let other nodes lead what this node leads'),
      ]
    : button('start', 'Start', 'Start the node again'));
}
