// Runs the programs of the site for BrowserGrader, each in a Web Worker as on the site.
const workers = new Map();

// The longest time without an answer or a call of progress.
const SILENCE_MILLIS = 120_000;

const CALLS = `
  self.progress = () => postMessage({});
  self.printed = () => {};
  self.onmessage = ({data}) => {
    try {
      postMessage({done: true, result: self[data.name](...data.args)});
    } catch (error) {
      postMessage({done: true, error: String(error.stack ?? error)});
    }
  };`;

function startWorker(program, script) {
  workers.set(program, new Worker(URL.createObjectURL(new Blob([script, '\n', CALLS]))));
}

async function grade([grader, assistant], args) {
  if (grader !== 'raft') return callWorker(grader, 'grade', [args]);
  let lastAssistance;
  const result = await gradeStages(
    {call: (name, its) => callWorker(grader, name, its)},
    assistant && {call: (name, its) => lastAssistance = callWorker(assistant, name, its)},
    args);
  await lastAssistance; // unlike the site, the test fails if the assistant fails
  return JSON.stringify(result);
}

function callWorker(program, name, args) {
  const worker = workers.get(program);
  return new Promise((resolve, reject) => {
    const watch = () => setTimeout(() => reject(new Error(`${program} is stuck in ${name}`)), SILENCE_MILLIS);
    let watchdog = watch();
    worker.onerror = event => reject(new Error(event.message));
    worker.onmessage = ({data}) => {
      clearTimeout(watchdog);
      if (!data.done) {
        watchdog = watch();
      } else if (data.error) {
        reject(new Error(data.error));
      } else {
        resolve(data.result ?? '');
      }
    };
    worker.postMessage({name, args});
  });
}
