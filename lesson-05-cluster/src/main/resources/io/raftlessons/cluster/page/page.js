/* Puts the parts of the page together. */

let messageTimer;

/** Shows an answer to the user for a while. */
function showMessage(text, bad) {
  const message = $('message');
  message.textContent = text;
  message.className = bad ? 'bad' : '';
  message.hidden = false;
  clearTimeout(messageTimer);
  messageTimer = setTimeout(() => { message.hidden = true; }, 8000);
}

function showAll() {
  document.querySelector('main').hidden = false;
  $('source').textContent = 'live from ' + model.state.node;
  showNodes();
  showClients();
  showHistory();
  showLogs();
  showEvents();
  showSnapshots();
  showServices();
  speak();
}

/** Tells screen readers when the summary changes, but not more often than every three seconds. */
let spokenAt = 0;
function speak() {
  const text = $('summary').textContent;
  if (text !== $('spoken').textContent && Date.now() - spokenAt > 3000) {
    $('spoken').textContent = text;
    spokenAt = Date.now();
  }
}

function chooseTheme(dark) {
  document.documentElement.dataset.theme = dark ? 'dark' : 'light';
}

const darkWished = matchMedia('(prefers-color-scheme: dark)');
chooseTheme(darkWished.matches);
darkWished.onchange = () => chooseTheme(darkWished.matches);
$('theme').onclick = () => chooseTheme(document.documentElement.dataset.theme !== 'dark');
document.addEventListener('keydown', key => {
  if (!$('single-keys').checked) return;
  if (document.activeElement.matches('input:not([type=checkbox]), select') || key.ctrlKey || key.metaKey || key.altKey) return;
  if (key.key === 'd') $('theme').click();
  if (key.key === 'l' && model.state) $('live').click();
});
startHistory();
follow();
