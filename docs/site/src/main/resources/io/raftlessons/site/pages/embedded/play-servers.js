// Forwards the requests of a framed play page to viewer.js, which runs the servers in a worker.
const answer = (() => {
  /** @type {Map<number, {resolve: Function, reject: Function}>} the requests without an answer */
  const waiting = new Map();
  let lastId = 0;

  addEventListener('message', ({source, origin, data}) => {
    // Any site can show this page in a frame, so the sender's origin is checked. A page on a disk has no origin to compare.
    if (source !== parent || (location.protocol !== 'file:' && origin !== self.origin)) return;
    if (data.open) {
      openPlay(data.start);
      return;
    }
    const request = waiting.get(data.id);
    waiting.delete(data.id);
    if (data.failure) request.reject(new Error(data.failure));
    else request.resolve(data.answer);
  });
  addEventListener('keydown', event => {
    if (event.key === 'Escape' && !document.querySelector('dialog[open]')) parent.postMessage({close: true}, '*');
  }, true);
  addEventListener('load', () => parent.postMessage({ready: true}, '*'));

  return request => new Promise((resolve, reject) => {
    waiting.set(++lastId, {resolve, reject});
    parent.postMessage({id: lastId, request}, '*');
  });
})();
