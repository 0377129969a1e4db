/* ---- the servers, the messages between them, and the guide ---- */

/* Creates an element. Children that are strings become text, never HTML. */
function el(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const name in attributes) if (attributes[name] !== undefined && attributes[name] !== false) element.setAttribute(name, attributes[name]);
  element.append(...children.flat().filter(child => child !== ''));
  return element;
}

/* Returns the paragraphs of a text in which **, * and ` enclose bold words, emphasised words and code. */
function paragraphs(text, style) {
  return text.trim().split(/\n\n+/).map(paragraph => el('p', {class: style}, paragraph.split(/(\*\*.+?\*\*|\*.+?\*|`.+?`)/).map(part =>
    part.startsWith('**') ? el('b', {}, part.slice(2, -2)) : part.startsWith('*') ? el('i', {}, part.slice(1, -1)) : part.startsWith('`') ? el('code', {}, part.slice(1, -1)) : part)));
}

/* Returns a piece of the diagram as an icon. */
function icon(html) {
  const span = el('span', {'aria-hidden': 'true'});
  span.innerHTML = `<svg class="diagram" width="24" height="16">${html}</svg>`;
  return span;
}
/* The colours are those of the diagram: one for each term, or for each segment in lesson 5. */
const coloured = server => lifeAt(server.id, N - 1)[2];
const laneIcon = server => icon(server.down ? '<path class="lane down" d="M0 8h24"/>' : `<path class="lane ${server.role} s${coloured(server) % 8}" d="M0 8h24"/>`);
const messageIcon = style => icon(`<path class="msg ${style}" d="M0 8h15"/><path class="head-m f-${style}" d="M24 8l-9 -4v8z"/>`);
const term = server => +(server.fields.currentTerm || 0);

function button(label, command, next, hint) {
  const isNext = command === next;
  return el('button', {'data-command': command, class: isNext ? 'next' : undefined, 'aria-label': hint && hint + (isNext ? ' (next step)' : ''), title: command}, label);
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
  const hidden = new Set(['role', 'currentTerm', 'votedFor', 'leader', 'votes', 'log', 'commitIndex', 'lastApplied', 'persisted', 'configuration', 'committedConfiguration', 'snapshot', ...names]);
  if (f.votes) out.push('votes of ' + f.votes.replace(/[[\]]/g, '')); else if (f.votedFor && f.votedFor !== '-') out.push('voted for ' + f.votedFor);
  if (f.configuration && !f.configuration.endsWith('[]')) out.push('members ' + f.configuration.replace(/^\d+:\[|\]$/g, ''));
  if (f.snapshot) out.push('snapshot up to ' + f.snapshot.replace(/:.*/, ''));
  for (const name in f) if (!hidden.has(name)) out.push(`${name} ${f[name]}`);
  return out;
}

function card(server, shown, before) {
  const {messages, choices} = shown, next = marked(shown), names = shown.servers.map(s => s.id);
  const old = before && before.servers.find(s => s.id === server.id);
  const same = text => !old || text === role(old) || facts(old, names).includes(text);
  const mark = text => el('span', {class: same(text) ? undefined : 'changed'}, text);
  const own = choices.filter(c => c.server === server.id), rare = own.filter(c => c.rare && c.command !== next);
  const known = facts(server, names).flatMap((text, k) => k ? [' · ', mark(text)] : [mark(text)]);
  const inbox = messages.filter(m => m.to === server.id);
  const out = el('article', {class: 'card' + (server.down ? ' down' : ''), 'aria-label': server.id, id: 'card-' + server.id},
    el('h2', {}, laneIcon(server), server.id, mark(role(server))),
    el('p', {class: 'facts'}, known),
    el('div', {class: 'buttons'}, own.filter(c => !rare.includes(c)).map(c => button(c.label, c.command, next, `${server.id}: ${c.label}`))));
  if (coloured(server) && !server.down) out.style.setProperty('--lane', `var(--t${coloured(server) % 8})`);
  if (rare.length) out.append(el('details', {'data-details': server.id}, el('summary', {}, 'More'), el('div', {class: 'buttons'}, rare.map(c => button(c.label, c.command, next, `${server.id}: ${c.label}`)))));
  if (inbox.length) out.append(el('ul', {class: 'inbox', 'aria-label': `Messages on their way to ${server.id}`}, inbox.map(m => message(m, next, shown.broken))));
  return out;
}

function message(m, next, over) {
  const what = `${m.words || m.label}, from ${m.from} to ${m.to}`;
  return el('li', {},
    el('div', {class: 'from'}, messageIcon(m.style), `from ${m.from}`, el('span', {class: 'mono'}, m.label)),
    el('div', {class: 'words'}, m.words || m.label),
    over ? '' : el('div', {class: 'buttons'}, button('Deliver', 'deliver ' + m.place, next, 'Deliver: ' + what), button('Lose', 'drop ' + m.place, next, 'Lose: ' + what), button('Duplicate', 'duplicate ' + m.place, next, 'Duplicate: ' + what)));
}

/* Returns the texts of a scene: what the last step has shown, and what to do next. */
function guide(scene, moved) {
  const ended = scene.step === scene.steps;
  return [
    el('progress', {max: scene.steps, value: scene.step, 'aria-label': 'Part of the scene that is done'}),
    scene.seen ? el('div', {class: 'seen'}, el('h2', {}, 'What has happened'), paragraphs(scene.seen)) : '',
    el('div', {class: ended ? '' : 'task'}, el('h2', {}, ended ? 'The end' : `Your turn (${scene.step + 1} of ${scene.steps})`), paragraphs(scene.task)),
    !ended && moved ? el('button', {id: 'again'}, 'Try this step again') : ''].filter(Boolean);
}

/* Says what a server should do here according to the script. */
const deviation = sentence => [el('h2', {}, sentence), el('p', {}, 'The script expects something else from this step on. You can undo and repeat the step.')];

function alarm(rule, bug) {
  return [el('h2', {}, 'This step breaks a rule: ' + rule.seen), el('p', {}, el('b', {}, rule.name), rule.rule ? `: ${rule.rule}` : '', rule.source ? el('span', {class: 'soft'}, ` (Raft paper, ${rule.source})`) : ''), bug ? el('p', {}, el('b', {}, bug.title), '. ', bug.text) : '', el('p', {}, 'The play ends here. Undo the step to continue.')];
}
