/* ---- the cards: what each server knows, the messages on their way to it, and its buttons ---- */
const term = server => +(server.fields.currentTerm || 0);
/* Returns whether a server lists its voters, and is not among them. */
const isOutsider = server => Boolean(server.fields.voters) && !server.fields.voters.split(' ').includes(server.id);

/* Returns the buttons of a server, or those of the whole group for ''. While time runs, there are no buttons for timers and messages. */
const choices = id => current.broken ? [] : current.choices.filter(c => c.server === id && !(clock.running && /^(timeout|heartbeat|tick|deliver) /.test(c.command)));

function button(label, command, hint) {
  const isNext = command === marked();
  return el('button', {'data-command': command, class: isNext ? 'next' : undefined, 'aria-label': hint && hint + (isNext ? ' (next move)' : ''), title: command}, label);
}

function role(server) {
  const f = server.fields;
  if (server.down) return 'is down';
  if (!f.role) return 'stores the chain of segments';
  if (server.role === 'FOLLOWER') return f.leader && f.leader !== '-' ? 'follows ' + f.leader : 'knows no leader';
  return server.role.toLowerCase();
}

/* Returns what a server knows, as short phrases. The logs are in a table of their own. */
function facts(server, names) {
  const f = server.fields, out = [];
  if (server.stopped) out.push(server.stopped.trim());
  if (term(server) > 0) out.push('term ' + f.currentTerm);
  const hidden = new Set(['role', 'currentTerm', 'votedFor', 'leader', 'votes', 'log', 'commitIndex', 'lastApplied', 'persisted', 'configuration', 'committedConfiguration', 'snapshot', 'voterEntries', ...names]);
  if (f.votes) out.push('votes from ' + f.votes.replace(/[[\]]/g, '')); else if (f.votedFor && f.votedFor !== '-') out.push('voted for ' + f.votedFor);
  if (f.configuration && !f.configuration.endsWith('[]')) out.push('members ' + f.configuration.replace(/^\d+:\[|\]$/g, ''));
  if (isOutsider(server)) out.push('not a voter');
  if (f.snapshot) out.push('snapshot up to ' + f.snapshot.replace(/:.*/, ''));
  for (const name in f) if (!hidden.has(name)) out.push(`${name} ${f[name]}`);
  return out;
}

/* Returns the card of a server, and marks what differs from an earlier result. */
function card(server, before) {
  const names = current.servers.map(s => s.id), old = before && before.servers.find(s => s.id === server.id);
  const same = text => !old || text === role(old) || facts(old, names).includes(text);
  const mark = text => el('span', {class: same(text) ? undefined : 'changed'}, text);
  const own = choices(server.id), rare = own.filter(c => c.rare && c.command !== marked());
  const buttons = list => el('div', {class: 'buttons'}, list.map(c => button(c.label, c.command, `${server.id}: ${c.label}`)));
  const inbox = clock.running ? [] : current.messages.filter(m => m.to === server.id);
  const requests = (current.requests || []).filter(r => r.server === server.id);
  return el('article', {class: 'card' + (server.down ? ' down' : ''), 'aria-label': server.id, id: 'card-' + server.id, style: `--c: ${colour(server)}`},
    el('h2', {}, server.id, ' ', mark(role(server))),
    el('p', {class: 'facts'}, facts(server, names).flatMap((text, k) => k ? [' · ', mark(text)] : [mark(text)])),
    buttons(own.filter(c => !rare.includes(c))),
    rare.length ? el('details', {}, el('summary', {}, 'More'), buttons(rare)) : '',
    requests.length ? el('ul', {class: 'requests', 'aria-label': `The last requests to ${server.id}`}, requests.map(request)) : '',
    inbox.length ? el('ul', {class: 'inbox', 'aria-label': `Messages on their way to ${server.id}`}, inbox.map(message)) : '');
}

/* Returns what has become of a request of a client or an operator. */
function request({number, server, what, answer}) {
  const refused = /^(NotLeader|NOT_LEADER)/.test(answer), unknown = /^(LeadershipLost|LEADERSHIP_LOST|Crashed)/.test(answer);
  const fate = !answer ? 'no answer yet'
    : refused ? `refused, because ${server} was not the leader`
    : unknown ? `result unknown, because ${server} ${answer === 'Crashed' ? 'crashed' : 'lost the lead'} before it answered`
    : /^(applied|done)/.test(answer) ? answer : 'the answer is ' + answer;
  return el('li', {id: 'request-' + number, class: refused || unknown ? 'failed' : undefined}, el('b', {}, what), ': ', fate);
}

function message(m) {
  const what = `${nameOf(m)}, from ${m.from} to ${m.to}`;
  return el('li', {style: `--c: var(--${m.style})`},
    el('div', {class: 'from'}, `from ${m.from}`, m.term && nameOf(m) === m.words ? `, term ${m.term}` : ''),
    el('div', {class: 'words'}, nameOf(m)),
    current.broken ? '' : el('div', {class: 'buttons'}, button('Deliver', 'deliver ' + m.place, 'Deliver: ' + what), button('Lose', 'drop ' + m.place, 'Lose: ' + what), button('Duplicate', 'duplicate ' + m.place, 'Duplicate: ' + what)));
}
