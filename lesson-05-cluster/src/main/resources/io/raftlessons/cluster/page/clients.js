/* The requests of clients, and the clients that this page can start. */

function showClients() {
  const drills = model.state.drills || {};
  const clients = drills.clients;
  const median = medianMillis();
  const rate = requestsPerSecond();
  const failed = Math.round(requestsPerSecond(null, 'failed'));
  show($('clients'),
    rate === null ? 'The rate of requests is unknown' : [h('b', {}, whole(rate)), ' requests/s succeed'],
    median === null ? null : ', half of them within ' + duration(median),
    failed ? [', ', h('span', { class: 'lost' }, whole(failed) + ' requests/s fail')] : null,
    clients ? h('span', {}, '. Test clients: ', h('b', {}, whole(clients.confirmed)), ' writes confirmed, ',
      h('span', { class: clients.lost ? 'lost' : '' }, clients.lost + ' lost'), ', ',
      h('span', { class: clients.doubled ? 'lost' : '' }, clients.doubled + ' doubled'),
      ', longest wait ' + duration(clients.longest_ms)) : null);
  const button = $('load');
  const running = Boolean(clients && clients.running);
  button.hidden = !drills.allowed;
  button.textContent = running ? 'Stop the test clients' : 'Let test clients write';
  button.onclick = click => drill(click, running ? 'load-stop' : 'load-start');
}
